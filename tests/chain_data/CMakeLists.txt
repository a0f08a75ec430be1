# build/tests/chain_data FOLDER: checks the node's code against real headers and blocks.
shoal_program(chain_data SOURCES main.c data_file.c headers.c blocks.c LINKS shoal_sharechain)
