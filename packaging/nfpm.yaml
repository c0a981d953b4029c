# The packages for Debian and for Red Hat. packaging/build fills in the variables: STAGE is
# the tree of files that it has built for one architecture.
name: situationd
arch: ${ARCH}
version: ${VERSION}
version_schema: none
release: "1"
section: net
priority: optional
maintainer: situationd maintainers <maintainers@situationd.invalid>
vendor: situationd
homepage: https://github.com/situationd/situationd
license: Apache-2.0
description: |-
  Watchdog for clustered IBM MQ queues
  When an application that reads a clustered IBM MQ queue dies, MQ keeps sending
  it messages. situationd takes such an instance out of the cluster's balancing,
  moves the waiting messages to an instance with a reader, and alerts Prometheus
  Alertmanager. When the reader returns, it restores everything.

contents:
  - {src: "${STAGE}/root/usr", dst: /usr, type: tree, expand: true}
  # The files in /etc/situationd belong to the site. postinstall.sh creates them from the defaults in /usr/share.
  - {dst: /etc/situationd, type: dir, packager: deb, file_info: {mode: 0755}}
  # The packages up to 0.4.0 contained these files. Without the entries, an rpm upgrade would delete or rename them.
  - {dst: /etc/situationd/situationd.yaml, type: ghost, file_info: {mode: 0640}}
  - {dst: /etc/situationd/rules.yaml, type: ghost, file_info: {mode: 0640}}
  - {dst: /etc/situationd/survey.yaml, type: ghost, file_info: {mode: 0640}}
  - {dst: /etc/situationd/members.yaml, type: ghost, file_info: {mode: 0644}}
  - {dst: /etc/situationd/peer.password, type: ghost, file_info: {mode: 0640}}
  - {dst: /etc/situationd/web.yaml, type: ghost, file_info: {mode: 0640}}
  # Where Red Hat's zsh looks.
  - {src: /usr/share/zsh/vendor-completions/_situationd, dst: /usr/share/zsh/site-functions/_situationd, type: symlink, packager: rpm}
  - {src: "${STAGE}/changelog.Debian.gz", dst: /usr/share/doc/situationd/changelog.Debian.gz, packager: deb, expand: true, file_info: {mode: 0644}}
  - {src: packaging/doc/lintian-overrides, dst: /usr/share/lintian/overrides/situationd, packager: deb, file_info: {mode: 0644}}

scripts:
  postinstall: packaging/scripts/postinstall.sh
  preremove: packaging/scripts/preremove.sh
  postremove: packaging/scripts/postremove.sh

overrides:
  deb:
    depends: [passwd, libc6]
    suggests: [apache2-utils, openssl, prometheus, prometheus-alertmanager]
  rpm:
    depends: [shadow-utils]
    suggests: [httpd-tools, openssl]

deb:
  compression: gzip
rpm:
  compression: gzip
  summary: Watchdog for clustered IBM MQ queues
  buildhost: localhost
