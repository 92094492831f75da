# An image with the conventions of Apache Kafka's official image: variables, port, volumes, user and start script.
# The build context is the unpacked archive with Java. See docs/guides/install/container.md.
#   podman build -f conf/docker/Dockerfile -t ritsem .
FROM debian:12-slim@sha256:734a72b3d6142a71993b4bc580ca01d8ca687f77a2c422d96a961d3376b179bc

# Only these paths, so that data and keys in the same directory stay out of the image.
COPY runtime /opt/ritsem/runtime
COPY lib /opt/ritsem/lib
COPY bin /opt/ritsem/bin
COPY conf/docker/run /opt/ritsem/conf/docker/
COPY ritsem.jar LICENSE NOTICE /opt/ritsem/
RUN useradd --uid 1000 --home-dir /opt/ritsem --shell /bin/bash appuser \
    && mkdir -p /var/lib/kafka/data /etc/kafka/secrets /etc/kafka/docker /mnt/shared/config \
    && chown appuser /var/lib/kafka/data \
    && chmod 700 /var/lib/kafka/data \
    && ln -s /opt/ritsem/conf/docker/run /etc/kafka/docker/run \
    # Writes the class archives, which speed up startup.
    && /opt/ritsem/bin/ritsem warm-up

ENV PATH=/opt/ritsem/bin:/usr/local/bin:/usr/bin:/bin
# A numeric user ID, so that Kubernetes can verify runAsNonRoot.
USER 1000
EXPOSE 9092
VOLUME ["/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"]
# As in the official image, no ENTRYPOINT: Testcontainers and others replace the command.
CMD ["/etc/kafka/docker/run"]
