# The part of test.sh that follows the recipe "Restarting an application", under the unit's full restrictions.

# recipe LANGUAGE: prints that block of the installed page.
recipe() { sed -n '/^### Restarting an application$/,/^### /p' /usr/share/doc/situationd/rules.md | sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/{/^\`\`\`/!p}"; }

restart_recipe() {
	step "a rule has systemd restart an application, but only with the page's permission"
	printf '[Service]\nExecStart=/bin/sleep infinity\n' >/etc/systemd/system/billing.service
	systemctl daemon-reload
	echo 'DEFINE QLOCAL(BILLING.IN)' >/etc/situationd/billing.mqsc
	{ printf 'version: 3\nsituations:\n'; recipe yaml | sed 's/for: 2m/for: 1s/'; } >/etc/situationd/billing-rules.yaml
	cat >/etc/situationd/QM9.yaml <<-END
		queue_manager: {name: QM9, connect: hosted, hosted: {listen: none, mqsc: [billing.mqsc]}}
		rules: [billing-rules.yaml]
		startup_grace: 1s
		$(grep -o 'exec: {allow: [^}]*}' /usr/share/doc/situationd/rules.md)
	END
	systemctl start situationd@QM9
	eventually 'exec.* failed' situationd actions --qmgr QM9
	systemctl stop situationd@QM9
	rm -r /var/lib/situationd/daemon/QM9

	recipe js >/etc/polkit-1/rules.d/50-billing.rules
	systemctl start situationd@QM9
	eventually 'exec.* done' situationd actions --qmgr QM9
	refused runuser -u situationd -- systemctl --no-ask-password stop billing

	step "the application outlasts the daemon"
	systemctl stop situationd@QM9
	systemctl is-active billing
	systemctl stop billing
	rm -r /etc/situationd/{QM9.yaml,billing*} /var/lib/situationd/{daemon,qmgrs}/QM9
}
