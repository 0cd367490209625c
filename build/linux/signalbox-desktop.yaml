# The desktop app's package, for nfpm. build/dist.sh sets the variables: STAGE holds what is
# made while packing, everything else comes from the repository. Package scripts are not
# needed: both families of systems notice new icons and .desktop files by themselves.
name: signalbox-desktop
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
  Desktop app for managing Signalbox clusters
  Manages all your Signalbox integration server clusters in one window. It shows
  problems first, and lets you view, edit or roll back any definition through
  any node.

contents:
  - {src: "${STAGE}/signalbox-desktop", dst: /usr/bin/signalbox-desktop, expand: true, file_info: {mode: 0755}}
  # The node of the local cluster. /usr/bin/signalbox belongs to the signalbox package.
  - {src: "${STAGE}/signalbox", dst: /usr/lib/signalbox-desktop/signalbox, expand: true, file_info: {mode: 0755}}
  - {src: build/linux/signalbox-desktop.desktop, dst: /usr/share/applications/signalbox-desktop.desktop, file_info: {mode: 0644}}
  - {src: build/linux/signalbox-desktop.metainfo.xml, dst: /usr/share/metainfo/signalbox-desktop.metainfo.xml, file_info: {mode: 0644}}
  - {src: "${STAGE}/signalbox-desktop.1.gz", dst: /usr/share/man/man1/signalbox-desktop.1.gz, expand: true, file_info: {mode: 0644}}
  - {src: frontend/public/icon.svg, dst: /usr/share/icons/hicolor/scalable/apps/signalbox-desktop.svg, file_info: {mode: 0644}}
  - {src: build/icons/signalbox-16.png, dst: /usr/share/icons/hicolor/16x16/apps/signalbox-desktop.png, file_info: {mode: 0644}}
  - {src: build/icons/signalbox-24.png, dst: /usr/share/icons/hicolor/24x24/apps/signalbox-desktop.png, file_info: {mode: 0644}}
  - {src: build/icons/signalbox-32.png, dst: /usr/share/icons/hicolor/32x32/apps/signalbox-desktop.png, file_info: {mode: 0644}}
  - {src: build/icons/signalbox-48.png, dst: /usr/share/icons/hicolor/48x48/apps/signalbox-desktop.png, file_info: {mode: 0644}}
  - {src: build/icons/signalbox-64.png, dst: /usr/share/icons/hicolor/64x64/apps/signalbox-desktop.png, file_info: {mode: 0644}}
  - {src: build/icons/signalbox-128.png, dst: /usr/share/icons/hicolor/128x128/apps/signalbox-desktop.png, file_info: {mode: 0644}}
  - {src: build/icons/signalbox-256.png, dst: /usr/share/icons/hicolor/256x256/apps/signalbox-desktop.png, file_info: {mode: 0644}}
  - {src: build/icons/signalbox-512.png, dst: /usr/share/icons/hicolor/512x512/apps/signalbox-desktop.png, file_info: {mode: 0644}}
  - {src: "${STAGE}/NEWS.gz", dst: /usr/share/doc/signalbox-desktop/NEWS.gz, expand: true, file_info: {mode: 0644}}
  - {src: "${STAGE}/THIRD-PARTY-LICENSES.txt.gz", dst: /usr/share/doc/signalbox-desktop/THIRD-PARTY-LICENSES.txt.gz, expand: true, file_info: {mode: 0644}}

  - {src: build/linux/copyright, dst: /usr/share/doc/signalbox-desktop/copyright, packager: deb, file_info: {mode: 0644}}
  - {src: build/linux/lintian-desktop, dst: /usr/share/lintian/overrides/signalbox-desktop, packager: deb, file_info: {mode: 0644}}
  - {src: "${STAGE}/changelog.gz", dst: /usr/share/doc/signalbox-desktop/changelog.gz, packager: deb, expand: true, file_info: {mode: 0644}}

  - {src: LICENSE, dst: /usr/share/licenses/signalbox-desktop/LICENSE, packager: rpm, file_info: {mode: 0644}}
  - {src: NOTICE, dst: /usr/share/licenses/signalbox-desktop/NOTICE, packager: rpm, file_info: {mode: 0644}}

deb:
  compression: xz

rpm:
  group: Applications/System
  summary: Desktop app for managing Signalbox clusters
  compression: zstd
  buildhost: localhost

# Newer Debians have GTK under the second name. rpm asks for the libraries themselves, for
# its distributions have no common names for the packages. Credentials go into a keyring
# where there is one, else into an encrypted file.
overrides:
  deb:
    depends: ["libc6 (>= 2.34)", "libgtk-3-0 | libgtk-3-0t64", libwebkit2gtk-4.1-0]
    suggests: [gnome-keyring]
  rpm:
    depends: ["libc.so.6(GLIBC_2.34)(64bit)", "libgtk-3.so.0()(64bit)", "libwebkit2gtk-4.1.so.0()(64bit)"]
    suggests: [gnome-keyring]
