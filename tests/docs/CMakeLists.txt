# build/tests/device_table: the rows of a table in the manual, for tests/docs/run.
shoal_program(device_table SOURCES device_table.c LINKS shoal_stratum)
