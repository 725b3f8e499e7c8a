"""What a real daemon shows at /metrics."""
import os

from sites import UnixConnection


def scrape(site):
    connection = UnixConnection(os.path.join(site.folder, "hansa.sock"))
    connection.request("GET", "/metrics")
    response = connection.getresponse()
    assert response.status == 200, response.status
    text = response.read().decode()
    connection.close()
    return text


def values(site):
    """Every sample by its name and labels, as they are written."""
    samples = {}
    for line in scrape(site).splitlines():
        if not line.startswith("#"):
            name, value = line.rsplit(" ", 1)
            samples[name] = float(value)
    return samples
