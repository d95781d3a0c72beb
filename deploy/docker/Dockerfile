# The program, the libraries that it links and the public certificate authorities. No shell, and no
# zone data: the program has its own. From the root of the repository:
#
#     docker build -f deploy/docker/Dockerfile -t localhost/holdfast \
#         --build-arg HOLDFAST_COMMIT="$(git rev-parse --short=8 HEAD)" .
#
# That compiles the profile `release`. With `--build-arg PROGRAM=prebuilt`, the context is a folder with a
# `holdfast` that runs on Debian 12, which is how the image of a release gets the profile `dist`.
ARG PROGRAM=compiled

FROM docker.io/library/rust:1.95.0-slim-bookworm AS compiled
# Debian keeps only the newest version of a package, so a pinned one would soon be gone.
# hadolint ignore=DL3008
RUN apt-get update \
    && apt-get install -y --no-install-recommends g++ libclang-dev \
    && rm -rf /var/lib/apt/lists/*
WORKDIR /source
COPY . .
# What `holdfast --version` names; the context has no history.
ARG HOLDFAST_COMMIT
RUN --mount=type=cache,target=/source/target \
    cargo build --release --locked -p holdfast-server --bin holdfast \
    && cp target/release/holdfast /holdfast

FROM scratch AS prebuilt
COPY holdfast /holdfast

# One of the two stages above, not an image.
# hadolint ignore=DL3006
FROM ${PROGRAM} AS program

FROM docker.io/library/debian:bookworm-slim AS files
# hadolint ignore=DL3008
RUN apt-get update \
    && apt-get install -y --no-install-recommends binutils ca-certificates \
    && rm -rf /var/lib/apt/lists/*
COPY --from=program /holdfast /holdfast
WORKDIR /image
RUN /holdfast --version \
    && install -D --strip /holdfast usr/bin/holdfast \
    && ldd /holdfast >/linked \
    && grep -o '/[^ ]*' /linked >/libraries \
    && xargs -a /libraries cp -L --parents -t . /etc/ssl/certs/ca-certificates.crt \
        /usr/share/doc/libc6/copyright /usr/share/doc/libstdc++6/copyright \
    && echo 'holdfast:x:65532:65532::/var/lib/holdfast:' >etc/passwd \
    && echo 'holdfast:x:65532:' >etc/group \
    && install -d -m 1777 tmp \
    && install -d -m 700 -o 65532 -g 65532 etc/holdfast var/lib/holdfast var/backups/holdfast
# Scanners and SBOM tools know the libraries only by these records.
RUN install -D -m 644 -t etc /etc/os-release /etc/debian_version \
    && install -d var/lib/dpkg \
    && dpkg-query --status ca-certificates libc6 libgcc-s1 libstdc++6 >var/lib/dpkg/status

FROM scratch
LABEL org.opencontainers.image.title="Holdfast" org.opencontainers.image.licenses="Apache-2.0"
COPY --from=files /image /
USER 65532:65532
# The data directory is inside the volume, because a restore renames a new one into its place.
ENV PATH=/usr/bin \
    HOLDFAST_DATA_DIR=/var/lib/holdfast/data \
    HOLDFAST_HTTP_ADDRESS=0.0.0.0:8080 \
    HOLDFAST_OPS_ADDRESS=0.0.0.0:9090
VOLUME /var/lib/holdfast
EXPOSE 8080 9090 7400
HEALTHCHECK --interval=10s --timeout=5s --start-period=5m CMD ["holdfast", "health"]
ENTRYPOINT ["holdfast"]
CMD ["serve"]
