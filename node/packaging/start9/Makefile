# Builds the package for StartOS. Needs Node.js 26 and start-cli:
#     npm install && make
ARCHES := x86 arm

all: icon.svg LICENSE
icon.svg: ../../web/icon.svg; cp $< $@
LICENSE: ../../../LICENSE; cp $< $@

include node_modules/@start9labs/start-sdk/s9pk.mk
