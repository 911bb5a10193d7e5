# gyre as it is packaged for Debian, with the languages that most nodes are written in. README.md says how to use it.
FROM debian:bookworm-slim AS build
COPY . /source
RUN apt-get update && /source/tools/release/package --deb /packages

FROM debian:bookworm-slim
RUN --mount=from=build,source=/packages,target=/packages \
    apt-get update && mkdir -p /usr/share/man/man1 && \
    apt-get install --yes --no-install-recommends /packages/gyre_*.deb default-jre-headless nodejs python3 ruby && \
    rm -rf /var/lib/apt/lists/*
ENTRYPOINT ["gyre"]
