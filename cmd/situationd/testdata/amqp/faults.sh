# Qpid JMS and Spring outlast a long message, GET(DISABLED), a rest after the login, and a requester that has gone.
export QM1=${url[QM1]} QM2=${url[QM2]} QM3=${url[QM3]}
start_trial
sed -i 's/name: QM3,/& amqp_idle_timeout: 8s,/' "$etc/cluster.yaml"
situationd endmqm -i QM3
start_member QM3
eventually site_answers
for qm in QM1 QM2; do
	printf 'DEFINE QLOCAL(DEAD)\nALTER QMGR DEADQ(DEAD)\n' | situationd mqsc $qm
done

java Faults

# Each requester's member has discarded both late replies.
manager_status() { echo 'DISPLAY QMSTATUS ALL' | situationd mqsc "$1"; }
for qm in QM1 QM2; do
	eventually prints 'LATEMSGS\(2\)' manager_status $qm
	is_empty $qm DEAD
done
