# Runs in the container: a remote setup of the service that the node's .deb starts.
set -eu
. /proof/common.sh

step "apt install prints the link, which survives a restart"
quietly apt-get install -y --no-install-recommends /proof/signalbox_*.deb
link=$(grep '^signalbox://setup?' /tmp/output | tr -d '\r')
systemctl restart signalbox
is "$link" signalbox setup --link

step "a wrong code is rejected"
fails signalbox setup "$link" --init --code AAAA-AAAA-AAAA
grep -q "incorrect setup code" /tmp/output

step "setup creates a cluster, and the same process runs its node"
before=$(systemctl show -P MainPID signalbox)
quietly signalbox setup "$link" --init --odb replicated </dev/null
is "$before" systemctl show -P MainPID signalbox
is '{"pong":true}' curl -fsS http://127.0.0.1:11223/signalbox/ping
[ ! -e /var/lib/signalbox/setup ]
SIGNALBOX_PASSPHRASE="correct horse battery staple" quietly signalbox backup --to /tmp/cluster.sbx --dir /var/lib/signalbox

step "a restore onto a low port works after the command that it prints"
systemctl stop signalbox
find /var/lib/signalbox -mindepth 1 -delete
systemctl start signalbox
SIGNALBOX_PASSPHRASE="correct horse battery staple" signalbox setup "$(signalbox setup --link)" --restore /tmp/cluster.sbx --odb replicated --traffic :80 >/tmp/result
quietly sh -c "$(grep 'config rights' /tmp/result)"
is '{"pong":true}' curl -fsS http://127.0.0.1/signalbox/ping
touch /proof/passed
