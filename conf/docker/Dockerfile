# An image with the conventions of Apache Kafka's official one: variables, port, volumes, user, start script.
#   mvn package -Pquick && docker build -f conf/docker/Dockerfile -t ritsem target
#   docker run -p 9092:9092 ritsem
FROM debian:12-slim

ADD ritsem-*-with-java.tar.gz /opt/
RUN mv /opt/ritsem-* /opt/ritsem \
    && useradd --uid 1000 --home-dir /opt/ritsem --shell /bin/bash appuser \
    && mkdir -p /var/lib/kafka/data /etc/kafka/secrets /etc/kafka/docker /mnt/shared/config \
    && chown appuser /var/lib/kafka/data \
    && chmod 700 /var/lib/kafka/data \
    && ln -s /opt/ritsem/conf/docker/run /etc/kafka/docker/run \
    # What makes a start quick, once for all containers.
    && /opt/ritsem/bin/ritsem warm-up

ENV PATH=/opt/ritsem/bin:$PATH
USER appuser
EXPOSE 9092
VOLUME ["/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"]
# As in the official image, no ENTRYPOINT: Testcontainers and others replace the command.
CMD ["/etc/kafka/docker/run"]
