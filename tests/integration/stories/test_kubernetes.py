"""The stories in a "restricted" namespace with a volume claim."""
import unittest

import rental_story
import stories
from kube import REGISTRY, Namespace, testbed
from kube_sites import make_site


class KubernetesHost:
    BACKEND = "Kubernetes"

    @classmethod
    def make_host(cls):
        cls.namespace = Namespace()
        cls.addClassCleanup(cls.namespace.close)
        testbed("volume", cls.namespace.name, cls.namespace.name)
        return make_site(cls.sites.folder, "taihu", cls.namespace.kubeconfig(), options=("--registry", f"http://{REGISTRY}/site"),
                         settings=f'volume_claim = "{cls.namespace.name}"')

    @classmethod
    def tearDownClass(cls):
        cls.namespace.wait_until_empty()


class InPods(KubernetesHost, stories.Stories):
    pass


class RentedInPods(KubernetesHost, rental_story.RentalStory):
    pass


if __name__ == "__main__":
    unittest.main()
