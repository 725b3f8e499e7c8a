#include "src/site/config/policy_file.hpp"

namespace hansa {

std::string_view sample_policy() {
  return R"(# The policy of this site: which guests it accepts, and which of its own jobs may leave.
# Remove the '#' before a line to put it in force. Without rules this site accepts every guest and lets every job leave.
#
# 'hansa policy check FILE' checks a file, and 'hansa policy test' shows which rule decides. After a change, run
# 'hansa reload'. If the file has a mistake, the old policy stays in force.
#
# The first rule whose conditions all hold decides. A condition that is left out always holds. '*' in a name matches
# any characters. A user without '@' means that user at every site. Shares are parts of a pool from 0 to 1; they count
# what guests run and what they were promised.

# The time zone of all hours and days in this file, with its summer time. Without it they follow billing.utc_offset of
# hansad.toml, or a fixed offset under [guests], such as utc_offset = "+08:00". This line must stand above all tables.
#time_zone = "Europe/Berlin"

# A centre hides the sites behind it. So a site that bans or refuses any site by name deals with none of them, unless
# it has this line. It must also stand above all tables.
#through_centres = true

#[guests]
#otherwise = "accept"           # or "decline": for guests that match no rule
#kept_for_own_users = 0.25      # the share of each pool that guests never get
#kept_by_pool = { cpu = 0.5 }   # the same share for single pools
#share_of_one_site_max = 0.5    # the most of each pool for the guests of one site

#[[guests.rule]]
#name = "neighbours-at-night"
#decide = "accept"              # or "decline"
#sites = ["wujiang", "tai*"]
#regions = ["cn/east"]          # the origin announces this region, or one within it
#users = ["ana", "*@wujiang"]
#pools = ["a100"]
#accelerators_max = 64          # the most for one job
#nodes_max = 8
#time_max = "12h"
#hours = ["20:00-06:00"]        # when this site accepts new guests
#days = ["mon", "tue", "wed", "thu", "fri"]
#share_max = 0.75               # instead of share_of_one_site_max
#price_factor = 0.5             # times the pool's price; or price = 3.4 per unit and hour

# The price per unit and hour of each pool. It overrides the price in hansad.toml.
# Once one pool has a price, give each of the others one too. Write 0 for a pool that is free.
#[prices]
#a100 = 6.8

# What this site's own users pay, at all hours. Without it they pay as guests do.
# A platform's organisations never get this price.
#[prices.own]
#a100 = 3.0

# Prices by hour and origin. A run pays for the hours in which it runs.
#[[prices.rule]]
#pools = ["a100"]
#sites = ["wujiang"]
#hours = ["22:00-06:00"]
#days = ["sat", "sun"]
#from = 2027-01-01              # the first day
#until = 2027-03-31             # the last day
#price = 4.0                    # or price_factor = 0.6

# Jobs with --reclaimable pay less, and leave when this site's own users need the machines.
# The first rule for the pool whose notice the job accepts counts.
#[[lend]]
#pools = ["a100"]
#price_factor = 0.4
#notice = "2m"
#least_run = "30m"              # no notice comes sooner
#yields_to = "6h"               # guests' firm jobs of at most this time limit reclaim too

# The most that an origin may owe: unpaid charges, and the most that its runs here can cost. The first match counts.
#[credit]
#wujiang = 50000
#otherwise = 1000

# Fair shares: who gets how much while jobs wait. The usual weight is 1. The first match counts.
#[weights.sites]
#wujiang = 4
#[weights.budgets]
#vision-lab = 2
#[weights.users]
#"student-*" = 0.5

# The local account that runs a guest's job. The first match counts; root is refused.
#[accounts]
#"ana@wujiang" = "ana"
#"*@taihu" = "taihu-guests"
#otherwise = "guests"

# The network of a guest's job: "internet" reaches neither this machine nor private addresses, "outbound" all but this
# machine's loopback, "host" is this machine's, and "none" reaches nothing. The first match counts. The default is
# "internet" with backend.sandbox_guests, else "host".
#[network]
#"*@taihu" = "none"
#otherwise = "internet"
#allow = ["10.1.2.3", "10.8.0.0/16"]   # what "internet" reaches too: a package mirror, a licence server

# Exceptions to backend.sandbox_guests.
#[sandbox]
#unfiltered = ["ana@wujiang"]   # may make namespaces and mounts, as Apptainer does
#cluster = ["ana@wujiang"]      # under Slurm: may have several nodes or PMI, without a sandbox

# Who may enter their own running jobs here, with hansa shell, hansa forward or a notebook. Without it nobody may.
[reach]
users = ["*"]
#except = ["*@taihu"]

# Which data sets and environments guests may bring into this site's cache.
#[datasets]
#decide = "accept"              # or "decline"
#origins = ["wujiang", "tai*"]
#size_max = "200GiB"

#[environments]
#size_max = "20GiB"             # and the other keys of [datasets]

# Which sites may have the system that hansa system publish publishes, and what stays here.
#[system]
#sites = ["wujiang", "tai*"]    # without it, all sites to which jobs may go
#regions = ["cn/west"]          # whose sites may have it through a centre; without it, all unless sites names any
#keep = ["/usr/local/MATLAB"]   # licensed software; for modules, see backend.modules_kept in hansad.toml

# Which container images run here, if images.enabled is on in hansad.toml.
#[images]
#repositories = ["docker.io/library/*", "nvcr.io/nvidia/*"]   # "archive/*" means users' files
#origins = ["wujiang", "tai*"]  # the sites whose guests may bring images
#size_max = "30GiB"             # of an image's layers as they travel
#registries = ["docker.io"]     # from which hansad fetches for the API and the page; without it, from none
#mirrors = { "docker.io" = "mirror.example/hub" }

# Which jobs of this site's users may leave, and for which sites.
#[send]
#otherwise = "allow"            # or "keep"

#[[send.rule]]
#name = "patients-stay-in-the-province"
#decide = "keep"                # or "allow"
#users = ["med-*"]
#names = ["*"]                  # names of jobs
#sites = ["*"]
#regions = ["cn/west"]
#with_files = true              # only jobs with input files; false: only jobs without

# Caps on files, logs and streams between this site and others, in each direction.
#[bandwidth]
#mbit_s = 500                   # all peers together

#[[bandwidth.rule]]
#sites = ["wujiang"]            # each of these; left out: all peers together
#hours = "08:00-18:00"
#days = ["mon", "tue", "wed", "thu", "fri"]
#mbit_s = 50

# Limits for each user of this site. Operators have none.
#[users]
#jobs_max = 10000
#accelerators_max = 256
#submissions_per_minute_max = 600
#descendants_cost_max = 500     # what all jobs that are submitted inside one job may cost together

#[[users.rule]]
#users = ["student-*"]
#jobs_max = 100
#accelerators_max = 8
)";
}

}  // namespace hansa
