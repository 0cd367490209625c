# The node's package, for nfpm. build/dist.sh sets the variables: STAGE holds what is
# made while packing, everything else comes from the repository.
name: signalbox
arch: ${ARCH}
platform: linux
version: ${VERSION}
version_schema: none
section: net
priority: optional
maintainer: The Signalbox authors <packages@signalbox.invalid>
vendor: The Signalbox authors
license: Apache-2.0
description: |-
  Integration server and command-line client
  Signalbox connects an organisation's systems. A node receives requests on
  channels, runs hot-deployed services, and calls other systems through outgoing
  connections. Nodes that share a database form a cluster. The web console is
  served on the control port. Signalbox is a single static binary with no other
  dependencies.

recommends: [ca-certificates]
suggests: [bash-completion]

contents:
  - {src: "${STAGE}/signalbox", dst: /usr/bin/signalbox, expand: true, file_info: {mode: 0755}}
  - {src: build/systemd/signalbox.service, dst: /usr/lib/systemd/system/signalbox.service, file_info: {mode: 0644}}
  - {dst: /usr/share/signalbox, type: dir, file_info: {mode: 0755}}
  - {src: build/systemd/serial.conf, dst: /usr/share/signalbox/serial.conf, file_info: {mode: 0644}}
  - {dst: /etc/signalbox, type: dir, file_info: {mode: 0750}}
  - {src: build/linux/environment, dst: /etc/signalbox/environment, type: config|noreplace, file_info: {mode: 0600}}
  - {src: "${STAGE}/signalbox.1.gz", dst: /usr/share/man/man1/signalbox.1.gz, expand: true, file_info: {mode: 0644}}
  - {src: "${STAGE}/signalbox.bash", dst: /usr/share/bash-completion/completions/signalbox, expand: true, file_info: {mode: 0644}}
  - {src: "${STAGE}/signalbox.fish", dst: /usr/share/fish/vendor_completions.d/signalbox.fish, expand: true, file_info: {mode: 0644}}
  - {src: build/systemd/INSTALL.txt, dst: /usr/share/doc/signalbox/INSTALL.txt, file_info: {mode: 0644}}
  - {src: "${STAGE}/NEWS.gz", dst: /usr/share/doc/signalbox/NEWS.gz, expand: true, file_info: {mode: 0644}}
  - {src: "${STAGE}/THIRD-PARTY-LICENSES.txt.gz", dst: /usr/share/doc/signalbox/THIRD-PARTY-LICENSES.txt.gz, expand: true, file_info: {mode: 0644}}

  - {src: "${STAGE}/signalbox.zsh", dst: /usr/share/zsh/vendor-completions/_signalbox, packager: deb, expand: true, file_info: {mode: 0644}}
  - {src: build/linux/copyright, dst: /usr/share/doc/signalbox/copyright, packager: deb, file_info: {mode: 0644}}
  - {src: "${STAGE}/changelog.gz", dst: /usr/share/doc/signalbox/changelog.gz, packager: deb, expand: true, file_info: {mode: 0644}}
  - {src: build/linux/lintian, dst: /usr/share/lintian/overrides/signalbox, packager: deb, file_info: {mode: 0644}}

  - {src: "${STAGE}/signalbox.zsh", dst: /usr/share/zsh/site-functions/_signalbox, packager: rpm, expand: true, file_info: {mode: 0644}}
  - {src: LICENSE, dst: /usr/share/licenses/signalbox/LICENSE, packager: rpm, file_info: {mode: 0644}}
  - {src: NOTICE, dst: /usr/share/licenses/signalbox/NOTICE, packager: rpm, file_info: {mode: 0644}}

deb:
  compression: xz

rpm:
  group: System Environment/Daemons
  summary: Integration server and command-line client
  compression: zstd
  buildhost: localhost

overrides:
  deb:
    depends: [passwd]
    suggests: ["python3 (>= 3.10)"]
    scripts:
      postinstall: build/linux/deb/postinst
      preremove: build/linux/deb/prerm
      postremove: build/linux/deb/postrm
  rpm:
    depends: [/usr/sbin/useradd]
    suggests: [python3]
    scripts:
      preinstall: build/linux/rpm/pre
      postinstall: build/linux/rpm/post
      preremove: build/linux/rpm/preun
      postremove: build/linux/rpm/postun
