# gyre as it is packaged for Debian, with the languages that most nodes are written in. README.md says how to use it.
ARG BASE=debian:13-slim
ARG BUILDER=gcc:16-trixie

FROM $BUILDER AS build
COPY . /source
RUN apt-get update && mkdir -p /usr/share/man/man1 && /source/tools/release/package --deb /packages

FROM $BASE
COPY --from=build /packages /packages
# A slim image excludes /usr/share/doc, which has gyre's manual.
RUN apt-get update && mkdir -p /usr/share/man/man1 && \
    apt-get install --yes --no-install-recommends -o 'DPkg::Options::=--path-include=/usr/share/doc/gyre*' \
      /packages/gyre_*.deb default-jre-headless docker-cli git nodejs python3 ruby && \
    rm -rf /packages /var/lib/apt/lists/*
ENTRYPOINT ["gyre"]
