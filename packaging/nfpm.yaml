# The .deb and the .rpm. packaging/release sets the variables.
name: galeratop
arch: ${ARCH}
version: ${PACKAGE_VERSION}
version_schema: none
section: database
maintainer: The galeratop maintainers
homepage: https://github.com/galeratop/galeratop
license: Apache-2.0
description: |-
  Live console for Galera Cluster
  Shows a whole cluster in the terminal, says what is wrong with it, and guides its recovery.
contents:
  - { src: "${FILES}/galeratop", dst: /usr/bin/galeratop, expand: true }
  - { src: "${FILES}/galeratop.1.gz", dst: /usr/share/man/man1/galeratop.1.gz, expand: true }
  - { src: "${FILES}/completions/galeratop.bash", dst: /usr/share/bash-completion/completions/galeratop, expand: true }
  - { src: "${FILES}/completions/galeratop.fish", dst: /usr/share/fish/vendor_completions.d/galeratop.fish, expand: true }
  - { src: "${FILES}/completions/galeratop.zsh", dst: /usr/share/zsh/vendor-completions/_galeratop, expand: true, packager: deb }
  - { src: "${FILES}/completions/galeratop.zsh", dst: /usr/share/zsh/site-functions/_galeratop, expand: true, packager: rpm }
  - { src: "${FILES}/systemd/*.service", dst: /usr/lib/systemd/system/, expand: true }
  - { src: "${FILES}/monitoring/*", dst: /usr/share/galeratop/monitoring/, expand: true }
  - { src: "${FILES}/*.md", dst: /usr/share/doc/galeratop/, expand: true }
  - { src: "${FILES}/docs", dst: /usr/share/doc/galeratop/docs, type: tree, expand: true }
  - { src: "${FILES}/LICENSE", dst: /usr/share/doc/galeratop/copyright, expand: true }
  - { src: "${FILES}/THIRD-PARTY-NOTICES", dst: /usr/share/doc/galeratop/THIRD-PARTY-NOTICES, expand: true }
  - { src: "${FILES}/config.toml", dst: /usr/share/doc/galeratop/examples/config.toml, expand: true }
  - { dst: /etc/galeratop, type: dir, file_info: { mode: 0755 } }
  # The configuration of the services may hold passwords.
  - src: ${FILES}/config.toml
    dst: /etc/galeratop/config.toml
    expand: true
    type: config|noreplace
    file_info: { mode: 0640, owner: root, group: galeratop }
scripts:
  preinstall: packaging/preinstall
  postinstall: packaging/postinstall
  preremove: packaging/preremove
deb:
  predepends: [passwd]
recommends: [python3] # for notify.py
overrides:
  rpm:
    depends: [/usr/sbin/useradd, /usr/sbin/runuser, /usr/bin/find]
