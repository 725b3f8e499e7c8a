"""The archive HANSA_ARCHIVE with users of a real LDAP server, in a Debian whose glibc is older than the archive's."""
import os
import unittest

from roots import InRoot, debian_root, write

SERVER = """include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/nis.schema
database ldif
suffix dc=example
directory /srv/ldap
"""
ENTRIES = """dn: dc=example
objectClass: domain
dc: example

dn: cn=lab,dc=example
objectClass: posixGroup
cn: lab
gidNumber: 1500000513

dn: cn=vision,dc=example
objectClass: posixGroup
cn: vision
gidNumber: 6001
memberUid: li.mei

dn: uid=li.mei,dc=example
objectClass: account
objectClass: posixAccount
uid: li.mei
cn: li.mei
uidNumber: 1500001104
gidNumber: 1500000513
homeDirectory: /srv
"""
SSSD = """[sssd]
services = nss
domains = example
[domain/example]
id_provider = ldap
ldap_uri = ldap://127.0.0.1
ldap_search_base = dc=example
"""
START = """cd /srv
mkdir ldap; slapadd -f slapd.conf -l entries; slapd -f slapd.conf -h ldap://127.0.0.1
{client}
until getent passwd li.mei; do sleep 0.2; done
exec "$@"
"""
USE = """mkdir -m 0700 work; chown li.mei work; cd work
as_mei() { setpriv --reuid li.mei --regid lab --init-groups "$@"; }
as_mei hansa-sbatch --wait --sites=taihu --wrap 'srun id -Gn >groups' >&2
cat groups
job=$(as_mei hansa-sbatch --parsable --hold --wrap true)
hansa-squeue -h -u 1500001104 -o '%u %U %g %G'
hansa-sacct -nPX -j "$job" -o User,UID,Group,GID
hansa-scontrol show job "$job" | grep -o 'UserId=.*'
"""


class Ldap(InRoot):
    @classmethod
    def setUpClass(cls):
        cls.use(debian_root("bullseye", "slapd", "libnss-ldapd", "sssd-ldap", "libnss-sss"), os.environ["HANSA_ARCHIVE"])

    def use_through(self, module, client):
        write(self.files / "etc/nsswitch.conf", f"passwd: files {module}\ngroup: files {module}\nhosts: files\n")
        write(self.files / "srv/slapd.conf", SERVER)
        write(self.files / "srv/entries", ENTRIES)
        self.assertEqual(self.follow_readme(USE, ["/bin/sh", "-ec", START.format(client=client), "start"]), [
            "lab vision",
            "li.mei 1500001104 lab 1500000513",
            "li.mei|1500001104|lab|1500000513",
            "UserId=li.mei GroupId=lab(1500000513)"])

    def test_a_user_has_names_numbers_and_groups_through_sssd(self):
        write(self.files / "etc/sssd/sssd.conf", SSSD)
        self.use_through("sss", "chmod 0600 /etc/sssd/sssd.conf; sssd --daemon")

    def test_a_user_has_names_numbers_and_groups_through_nslcd(self):
        write(self.files / "etc/nslcd.conf", "uri ldap://127.0.0.1\nbase dc=example\n")
        self.use_through("ldap", "nslcd")


if __name__ == "__main__":
    unittest.main(verbosity=2)
