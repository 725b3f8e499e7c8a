hansa_library(hansa_backends LIGHT
  UNITS "* shared/* shared/*/*" "process/* fake/*" "slurm/*" "kubernetes/*" "kubernetes/cluster/*"
  LINKS hansa_base hansa_node
  PRIVATE_LINKS OpenSSL::Crypto PkgConfig::SYSTEMD ZLIB::ZLIB sodium yaml)
