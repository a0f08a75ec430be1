# A node in a container: the Debian package, built in one stage and installed in the next. The
# libraries are those of Debian 12; node/packaging/toolchain brings gcc 16 and CMake.
#     docker build -f node/packaging/Dockerfile -t shoal .
# The same file builds images for x86-64 and ARM:
#     docker buildx build --platform linux/amd64,linux/arm64 -f node/packaging/Dockerfile .
#
# Without configuration, the node serves a page at port 8080 that asks for it. To configure it
# without the page, set the keys as environment variables: SHOAL_POOL=litecoin, SHOAL_DAEMON, ... A
# pool file is mounted at /etc/shoal/pool. The volume /var/lib/shoal contains the data directory.
FROM debian:12-slim AS build
WORKDIR /src
COPY node/packaging node/packaging
RUN node/packaging/install-packages build web package && node/packaging/toolchain
COPY . .
RUN node/packaging/build-package

FROM debian:12-slim
COPY --from=build /src/build/package/shoal.deb /package/
# Fixed user ids, since files in the volume keep them.
RUN groupadd --system --gid 101 shoal \
    && useradd --system --uid 100 --gid 101 --no-create-home --home-dir /var/lib/shoal \
        --shell /usr/sbin/nologin shoal \
    && apt-get update \
    && apt-get install -y --no-install-recommends /package/shoal.deb \
    && rm -rf /package /var/lib/apt/lists/* \
    && install -d -o shoal -g shoal -m 0700 /var/lib/shoal
# node/packaging/release builds its images with the instructions from here on.
USER 100:101
# Also used by `docker exec CONTAINER shoal status`.
ENV SHOAL_DATA=/var/lib/shoal SHOAL_SETUP=1
VOLUME /var/lib/shoal
# 3333: miners; 8080: dashboard and first start; 8400: other nodes.
EXPOSE 3333/tcp 8080/tcp 8400/tcp 8400/udp
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=30s --timeout=20s --start-period=5m CMD ["shoal", "status", "--live"]
ENTRYPOINT ["shoal"]
CMD ["node"]
