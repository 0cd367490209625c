# Runs in the container: the installer for Windows, in Wine. The desktop app cannot run
# there, because Wine has no WebView2.
set -eu
. /proof/common.sh
export WINEDEBUG=-all WINEPREFIX=/root/wine WINEARCH=win64

windows() { xvfb-run -a /usr/lib/wine/wine64 "$@"; }
value() { windows reg query "HKCU\\Software\\$1" "${3:-/v}" ${2:+"$2"} 2>/dev/null | tr -d '\r' | sed -n 's/.*REG_SZ *//p'; }

step "Wine"
quietly apt-get update
quietly apt-get install -y --no-install-recommends wine wine64 xvfb xauth icoutils
quietly windows wineboot -i

step "the binary has the icon that Wails expects, a version and a manifest"
wrestool -l /proof/signalbox-desktop.exe >/tmp/resources
grep -q -- '--type=14 --name=3 ' /tmp/resources
grep -q -- '--type=16 --name=1 ' /tmp/resources
wrestool -x --raw -t 24 /proof/signalbox-desktop.exe | grep -q permonitorv2

step "old Windows versions are rejected"
quietly windows winecfg -v win7
fails windows /proof/setup.exe /S
quietly windows winecfg -v win10
for name in CurrentBuild CurrentBuildNumber; do # that of Windows Server 2016
	quietly windows reg add 'HKLM\Software\Microsoft\Windows NT\CurrentVersion' /f /v $name /d 14393
done
fails windows /proof/setup.exe /S
quietly windows winecfg -v win10

step "it installs per user, with a menu entry, a link handler and an uninstaller"
quietly windows /proof/setup.exe /S
place='/root/wine/drive_c/users/root/AppData/Local/Programs/Signalbox'
cmp /proof/signalbox-desktop.exe "$place/signalbox-desktop.exe"
[ -s "$place/signalbox.exe" ]
[ -s "$place/THIRD-PARTY-LICENSES.txt" ]
[ -n "$(find /root/wine/drive_c/users -name Signalbox.lnk)" ]
program='C:\users\root\AppData\Local\Programs\Signalbox\signalbox-desktop.exe'
is "\"$program\" \"%1\"" value 'Classes\signalbox\shell\open\command' '' /ve
is Signalbox value 'Microsoft\Windows\CurrentVersion\Uninstall\Signalbox' DisplayName

step "it can be reinstalled, and uninstalling leaves nothing behind"
quietly windows /proof/setup.exe /S
quietly windows "$place/uninstall.exe" /S
for _ in $(seq 100); do # it removes itself from a copy of itself
	[ -e "$place" ] || break
	sleep 0.2
done
[ ! -e "$place" ]
fails windows reg query 'HKCU\Software\Classes\signalbox'
fails windows reg query 'HKCU\Software\Microsoft\Windows\CurrentVersion\Uninstall\Signalbox'
[ -z "$(find /root/wine/drive_c/users -name Signalbox.lnk)" ]
touch /proof/passed
