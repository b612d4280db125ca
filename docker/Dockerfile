# A Floe node. The build context holds the archive as floe.tar.gz; docker/build prepares it.
ARG BASE=docker.io/library/debian:bookworm-slim

FROM ${BASE} AS archive
ADD floe.tar.gz /unpacked/
RUN mv /unpacked/floe-* /opt/floe

FROM ${BASE}
# Without liburing a node falls back to file channels.
RUN if ! ldconfig -p | grep -q 'liburing\.so\.2'; then \
      apt-get update \
      && apt-get install -y --no-install-recommends liburing2 \
      && rm -rf /var/lib/apt/lists/*; \
    fi
# Group 0 may write the data too, for platforms that choose the user id themselves.
RUN groupadd --gid 10001 floe \
    && useradd --uid 10001 --gid floe --home-dir /var/lib/floe --no-create-home --no-log-init \
      --shell /usr/sbin/nologin floe \
    && install -d -o floe -g 0 -m 0770 /var/lib/floe \
    && ln -s /opt/floe/bin/floe /usr/local/bin/floe
COPY --from=archive /opt/floe /opt/floe

ARG VERSION
LABEL org.opencontainers.image.title=Floe \
      org.opencontainers.image.version=${VERSION} \
      org.opencontainers.image.licenses=Apache-2.0

# The runtime's directory has jcmd and jfr.
ENV PATH=${PATH}:/opt/floe/runtime/bin
# Without a locale the JVM can neither open nor print names outside ASCII.
ENV LANG=C.UTF-8
ENV FLOE_DATA_DIR=/var/lib/floe
# The HTTP port that the health check connects to.
ENV FLOE_HEALTH_PORT=9640
VOLUME /var/lib/floe
# Numeric, so that Kubernetes can verify runAsNonRoot.
USER 10001:10001

# Kafka clients, native clients, HTTP, membership and metadata, replication.
EXPOSE 9092 9093 9640 25520 25521/udp
STOPSIGNAL SIGTERM
# The image has no curl. The response goes to the health log, and says what is missing.
HEALTHCHECK --interval=5s --timeout=5s --start-period=60s --retries=3 \
  CMD ["bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/$FLOE_HEALTH_PORT \
    && printf 'GET /readyz HTTP/1.0\\r\\n\\r\\n' >&3 \
    && mapfile -t lines <&3 && printf %s \"${lines[-1]}\" && [[ ${lines[0]} == *' 200 '* ]]"]
ENTRYPOINT ["floe"]
CMD ["start", "--kafka", "0.0.0.0:9092", "--native", "0.0.0.0:9093", \
  "--http", "0.0.0.0:9640", "--data", "127.0.0.1:25521"]
