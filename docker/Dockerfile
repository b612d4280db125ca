# A node of Floe. Built by ./docker/build, which prepares the context:
#   runtime/  a Java runtime with what Floe needs (jlink)
#   lib/      Floe and its libraries
#   config/   the JVM flags
ARG BASE=docker.io/library/debian:bookworm-slim
FROM ${BASE}

# Without it Floe falls back to plain file I/O and says so.
RUN if ! ldconfig -p | grep -q 'liburing\.so\.2'; then \
      apt-get update \
      && apt-get install -y --no-install-recommends liburing2 \
      && rm -rf /var/lib/apt/lists/*; \
    fi

COPY runtime /opt/floe/runtime
COPY lib /opt/floe/lib
COPY config /opt/floe/config
COPY floe /usr/local/bin/floe

# Data belongs into a volume: what is written into the container goes with it.
VOLUME /var/lib/floe
ENV FLOE_DATA_DIR=/var/lib/floe
# Without a locale the JVM can neither open nor print names outside ASCII.
ENV LANG=C.UTF-8
# 9092: Kafka clients. 25520: other nodes, who also need the ports of --data (UDP) and --native.
EXPOSE 9092 25520

# SIGTERM stops a node cleanly within ten seconds.
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=2s --start-period=60s --retries=3 \
  CMD ["bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/9092"]
ENTRYPOINT ["floe"]
CMD ["start", "--kafka", "0.0.0.0:9092"]
