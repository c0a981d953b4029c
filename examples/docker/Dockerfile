# IBM's developer image, with situationd and the files of this example. The context is the root of
# the repository. IBM's licence forbids passing the image on, so never push it.
ARG MQ_IMAGE=icr.io/ibm-messaging/mq:9.4.5.0-r2

# Not Alpine: the helper would then ask for musl's loader, and IBM's image has glibc.
FROM docker.io/library/golang:1.27 AS build
WORKDIR /src
COPY . .
# The helper loads IBM's library when it runs, so the build needs neither cgo nor IBM's headers.
RUN CGO_ENABLED=0 go build -trimpath -buildvcs=false -o /out/ ./cmd/situationd ./cmd/situationd-mqi

FROM ${MQ_IMAGE}
USER 0
# A new volume takes its owner from the folder on which it is mounted.
RUN install -d -o 1001 -g 0 -m 755 /example /example/site /var/lib/situationd
COPY --from=build /out/ /usr/local/bin/
# As their owner, IBM's user can read the files whatever the umask of the clone was.
COPY --chown=1001:0 examples/docker/files/* /example/
USER 1001
WORKDIR /example
ENV SITUATIOND_DATA=/var/lib/situationd
ENTRYPOINT ["sh", "start.sh"]
