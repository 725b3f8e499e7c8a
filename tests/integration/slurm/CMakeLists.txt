# Some hundred jobs through a real Slurm whose controller is killed, and ours too. soak.py alone takes a thousand.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME slurm.soak COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/soak.py --jobs 60 --kills 1)
set_tests_properties(slurm.soak PROPERTIES LABELS "slurm;integration;long" TIMEOUT 900 RESOURCE_GROUPS slurm:1 COST 100
  ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")

# Scripts as their users wrote them for sbatch, why jobs wait, Slurm's commands, and the limits of its accounting.
foreach(subject IN ITEMS restore preemption sandbox scripts waiting growth access accounts guest_runs commands limits mounts)
  add_test(NAME slurm.${subject} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(slurm.${subject} PROPERTIES LABELS "slurm;integration;long" TIMEOUT 600 RESOURCE_GROUPS slurm:1 COST 100
    ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endforeach()
set_tests_properties(slurm.sandbox PROPERTIES SKIP_RETURN_CODE 77)

# What a guest finds of its host and of other guests: under root, under an ordinary user and under Slurm.
add_test(NAME slurm.guest_markers COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_guest_markers.py)
set_tests_properties(slurm.guest_markers PROPERTIES LABELS "slurm;integration;long" TIMEOUT 600 RESOURCE_GROUPS slurm:1
  COST 100 SKIP_RETURN_CODE 77 ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")

# The same Slurm behind a login node's ssh: an sshd on loopback that the test starts itself.
add_test(NAME slurm.over_ssh COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_over_ssh.py)
set_tests_properties(slurm.over_ssh PROPERTIES LABELS "slurm;integration;long" TIMEOUT 900 RESOURCE_GROUPS slurm:1
  COST 100 SKIP_RETURN_CODE 77 ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
