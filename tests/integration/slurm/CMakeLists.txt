# Some hundred jobs through a real Slurm whose controller is killed, and ours too. soak.py alone takes a thousand.
hansa_add_test(slurm.soak ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/soak.py --jobs 60 --kills 1)
set_tests_properties(slurm.soak PROPERTIES LABELS "slurm;integration;long" TIMEOUT 900 RESOURCE_GROUPS slurm:1 COST 100
  ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")

# Scripts as their users wrote them for sbatch, why jobs wait, Slurm's commands, and the limits of its accounting.
foreach(subject IN ITEMS restore preemption sandbox scripts waiting growth access accounts guest_runs commands limits mounts day polling failing_node ranks)
  hansa_add_test(slurm.${subject} ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py -v)
  set_tests_properties(slurm.${subject} PROPERTIES LABELS "slurm;integration;long" TIMEOUT 600 RESOURCE_GROUPS slurm:1 COST 100
    ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endforeach()
set_tests_properties(slurm.sandbox PROPERTIES SKIP_RETURN_CODE 77)

# What a guest finds of its host and of other guests: under root, under an ordinary user and under Slurm.
hansa_add_test(slurm.guest_markers ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_guest_markers.py -v)
set_tests_properties(slurm.guest_markers PROPERTIES LABELS "slurm;integration;long" TIMEOUT 600 RESOURCE_GROUPS slurm:1
  COST 100 SKIP_RETURN_CODE 77 ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")

# The same Slurm behind a login node's ssh: an sshd on loopback that the test starts itself.
hansa_add_test(slurm.over_ssh ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_over_ssh.py -v)
set_tests_properties(slurm.over_ssh PROPERTIES LABELS "slurm;integration;long" TIMEOUT 900 RESOURCE_GROUPS slurm:1
  COST 100 SKIP_RETURN_CODE 77 ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
