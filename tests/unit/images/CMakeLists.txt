hansa_test(images_test SOURCES images_test.cpp LINKS hansa_images hansa_policy hansa_job_description LABELS unit)
