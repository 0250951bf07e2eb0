# An image of Torc: docs/getting-started/containers.md.

FROM debian:bookworm-slim AS base
# The Helm chart asks the Kubernetes API with curl.
RUN apt-get update && \
    apt-get install -y --no-install-recommends \
        libuv1 libssl3 librocksdb7.8 libxxhash0 libsimdjson14 libedit2 libzstd1 liblzf1 zlib1g libexpat1 libcurl4 \
        ca-certificates curl && \
    rm -rf /var/lib/apt/lists/* && \
    useradd --uid 8081 --home-dir /data --no-create-home --shell /usr/sbin/nologin torc && \
    install -d -o torc -g torc /data
COPY scripts/container /usr/local/bin/
USER torc
VOLUME /data
EXPOSE 8081/tcp 8081/udp
# A container's network is its own: who publishes the port decides who reaches it.
ENV TORC_ADDR=0.0.0.0:8081 TORC_INSECURE=true
HEALTHCHECK --interval=5s --timeout=3s --start-period=1m CMD ["container", "health"]
# The node keeps its data and hands the lead of its slots over, within seconds.
STOPSIGNAL SIGTERM
ENTRYPOINT ["container"]

FROM swift:6.3-bookworm AS build
WORKDIR /torc
COPY scripts/setup scripts/
RUN scripts/setup build
# .dockerignore lists what this copies.
COPY . .
RUN scripts/build && install -s .build/release/torc-node .build/release/torc /usr/local/bin/

FROM base
COPY --from=build /usr/local/bin/torc-node /usr/local/bin/torc /usr/local/bin/
