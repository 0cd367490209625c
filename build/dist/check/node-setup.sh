# Runs in the container: a remote setup and upgrade of the service that the node's .deb starts.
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
quietly signalbox setup "$link" --init --odb replicated --set "upgrade_keys=$(tail -n 1 /proof/release.pub)" </dev/null
is "$before" systemctl show -P MainPID signalbox
is '{"pong":true}' curl -fsS http://127.0.0.1:11223/signalbox/ping
[ ! -e /var/lib/signalbox/setup ]
SIGNALBOX_PASSPHRASE="correct horse battery staple" quietly signalbox backup --to /tmp/cluster.sbx --dir /var/lib/signalbox

step "an altered binary is rejected"
cp /proof/signalbox /proof/signalbox.minisig /tmp/
echo altered >>/tmp/signalbox
fails signalbox upgrade --cluster /tmp/signalbox --wait --dir /var/lib/signalbox
grep -q signature /tmp/output

step "a remote upgrade switches to the stored binary"
quietly signalbox upgrade --cluster /proof/signalbox --wait --dir /var/lib/signalbox
readlink "/proc/$(systemctl show -P MainPID signalbox)/exe" | grep -q '^/var/lib/signalbox/upgrade/'
is '{"pong":true}' curl -fsS http://127.0.0.1:11223/signalbox/ping

step "a restore onto a low port works after the command that it prints"
systemctl stop signalbox
find /var/lib/signalbox -mindepth 1 -delete
systemctl start signalbox
SIGNALBOX_PASSPHRASE="correct horse battery staple" signalbox setup "$(signalbox setup --link)" --restore /tmp/cluster.sbx --odb replicated --traffic :80 >/tmp/result
quietly sh -c "$(grep 'config rights' /tmp/result)"
is '{"pong":true}' curl -fsS http://127.0.0.1/signalbox/ping
touch /proof/passed
