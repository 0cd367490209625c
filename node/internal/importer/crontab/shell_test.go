package crontab_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/importer/crontab"
)

// outcome converts one command and returns "OUTCOME JOB: reason and notes".
func outcome(command string, cfg crontab.Config) string {
	cfg.Zone = "UTC"
	o := crontab.Convert([]crontab.File{{Name: "tab", Text: "0 6 1-7 * * " + command}}, cfg).Report.Objects[0]
	return fmt.Sprintf("%s %s: %s %v %s", o.Outcome, o.As, o.Reason, o.Notes, o.Name)
}

func TestShellCommands(t *testing.T) {
	t.Parallel()
	const plain, condition = "changed pay:  [{ the service s is called instead of the command}]", "left : its command has a condition"
	for want, commands := range map[string][]string{
		plain: {
			`cd /srv && nice -n 10 ./pay.sh --key planted >> /var/log/pay.$(date +\%F) 2>&1`, `sudo -u www KEY=planted /usr/bin/php8.2 -d a=b pay.sh`,
			`. ~/.profile; export A=planted; "$HOME/my bin/pay.sh" 'a;b' # && other`, `test -x /opt/pay.sh && /opt/pay.sh`, `su - www -c '/opt/pay.sh planted'`,
			`if [ -x /opt/pay.sh ]; then /opt/pay.sh; fi`, `cd /srv || exit 1; bash -lc "pay.sh \"planted\""`, `runuser www -c pay.sh`, `$(dirname planted)/pay.sh`,
		},
		condition: {
			`[ "$(date +\%u)" = 1 ] && /opt/pay.sh`, `test $(date -d tomorrow +\%d) -eq 1 && pay.sh`, `[[ $(date +\%a) == Mon ]] && pay.sh`,
			`(( $(date +\%V) \% 2 )) || pay.sh`, "[ `date +\\%u` != 1 ] || pay.sh", `if [ -f /etc/primary ]; then pay.sh; fi`, `is-holiday || pay.sh`,
			`case $(date +\%u) in 1) pay.sh;; esac`, `for i in 1 2; do pay.sh; done`, `test -x /usr/sbin/anacron || pay.sh`, `exit 0; pay.sh`,
			`flock /l sh -c "[ \$(date +\%u) = 1 ] && pay.sh"`, `with-lock '[ -f x ] && pay.sh'`, `test -x /opt/other && pay.sh`,
		},
		"left : it also runs fines.sh,":      {`pay.sh; /opt/fines.sh planted`, `pay.sh && fines.sh`, `fines.sh && pay.sh`, `pay.sh & fines.sh`, `sh -c 'pay.sh;fines.sh'`},
		"left : it also runs rates.sh,":      {`pay.sh $(/opt/rates.sh planted)`, "pay.sh \"`rates.sh`\"", `A=$(echo $(rates.sh)) pay.sh`, `pay.sh > "$(rates.sh)"`},
		"left : it also runs date, grep,":    {`date +\%a | grep -q Mon && pay.sh`},
		"left : its command is not valid":    {`[ "$(date +%u)" = 1 ] && pay.sh`, `pay.sh 'planted`, strings.Repeat("(", 20_000)},
		"left : its schedule has more than":  {`* pay.sh`, `? pay.sh`, `2-6 pay.sh`, `MON-FRI pay.sh`, `2027 pay.sh`},
		"left : it runs a command":           {`rsync -a /data /pay`, `python3 -c 'planted'`, `rm -f /opt/pay.sh`, `pkill -f pay.sh`},
		"} { sleep is omitted":               {`sleep 30; pay.sh`, `sleep $((RANDOM \% 60)) && pay.sh`},
		"} { flock is omitted":               {`flock -n -w 5 /run/l pay.sh`, `/usr/bin/flock /run/l -c "pay.sh planted"`},
		"} { timeout is omitted":             {`timeout -k 5 10m pay.sh`},
		"} { site-guard is omitted":          {`/opt/site-guard nightly /opt/pay.sh planted`, `site-guard "cd /srv; bin/pay planted"`},
		"} { the output is not piped to tee": {`pay.sh 2>&1 | tee planted`},
		"} { mail does not run after":        {`pay.sh || mail -s planted root`},
		"must also do the work of slips.sh":  {`pay.sh && slips.sh`},
	} {
		for _, command := range commands {
			got := outcome(command, crontab.Config{Services: map[string]string{"pay": "s", "slips.sh": "s"}})
			if !strings.Contains(got, want) || strings.Contains(got, "planted") || want == condition && !strings.HasSuffix(got, " pay.sh") ||
				!strings.HasPrefix(want, "left") && !strings.HasPrefix(got, "changed pay:") {
				t.Errorf("%.80s\n got %s\nwant %s", command, got, want)
			}
		}
	}
}

func TestServiceReplacesWholeCommand(t *testing.T) {
	t.Parallel()
	const command = `[ "$(date +\%u)" = 1 ] && pay.sh; fines.sh`
	for _, cfg := range []crontab.Config{{Services: map[string]string{command: "s"}}, {Service: "s", Commands: true}} {
		if got := outcome(command, cfg); !strings.HasPrefix(got, "changed pay:") || !strings.Contains(got, "must check the command's conditions") {
			t.Errorf("%+v: %s", cfg, got)
		}
	}
	for _, cfg := range []crontab.Config{{Service: "s"}, {Services: map[string]string{"pay.sh": "s"}, Commands: true}} {
		if got := outcome(command, cfg); !strings.HasPrefix(got, "left") {
			t.Errorf("%+v: %s", cfg, got)
		}
	}
}

func TestQuartzWeekdayIsNotImported(t *testing.T) {
	t.Parallel()
	r := crontab.Convert([]crontab.File{{Text: "0 9 ? * 2 a"}}, crontab.Config{Service: "s", Zone: "UTC"})
	if got := r.Report.Objects[0].Reason; !strings.Contains(got, "Tuesday, in Quartz Monday") || len(r.Documents) > 0 {
		t.Errorf("got %d jobs and the reason %q; want none, because the weekday is ambiguous", len(r.Documents), got)
	}
}
