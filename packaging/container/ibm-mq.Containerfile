# situationd with situationd-mqi, which loads IBM's client library, on an image with glibc.
# Mount an installation of IBM MQ or of its client at /opt/mqm: it is not part of this
# image. Build it with: make images
ARG BASE=docker.io/library/debian:bookworm-slim
FROM ${BASE}
ARG ARCH=amd64
ARG VERSION=unknown
LABEL org.opencontainers.image.title="situationd for IBM MQ" \
      org.opencontainers.image.description="Watchdog for clustered IBM MQ queues, with the helper for IBM's client library" \
      org.opencontainers.image.source="https://github.com/situationd/situationd" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}"
# IBM's GSKit 9, which does TLS since MQ 9.4.4, needs libicu. The base may be Debian's or Red Hat's.
RUN ldconfig -p | grep -q libicuuc || if command -v apt-get; then \
        apt-get update && apt-get install -y --no-install-recommends '^libicu[0-9]+$' && rm -rf /var/lib/apt/lists/*; \
    else microdnf install -y libicu && microdnf clean all; fi
# Debian's image has no root certificates, which alerts and webhooks over HTTPS need. A base with its own keeps them.
COPY image-${ARCH}/etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/situationd-roots.crt
COPY image-${ARCH}/usr/ /usr/
COPY --chown=1001:0 --chmod=0775 image-${ARCH}/data/ /var/lib/situationd/
# IBM's library writes its error logs below MQ_OVERRIDE_DATA_PATH, a folder that situationd creates.
ENV SITUATIOND_DATA=/var/lib/situationd HOME=/var/lib/situationd \
    MQ_OVERRIDE_DATA_PATH=/var/lib/situationd/mqm \
    PATH=/usr/local/bin:/usr/bin:/bin:/opt/mqm/bin
USER 1001:0
VOLUME /var/lib/situationd
EXPOSE 9420
HEALTHCHECK --interval=30s --timeout=10s --start-period=60s CMD ["/usr/bin/situationd", "healthcheck"]
ENTRYPOINT ["/usr/bin/situationd"]
CMD ["run", "--config", "/etc/situationd/situationd.yaml"]
