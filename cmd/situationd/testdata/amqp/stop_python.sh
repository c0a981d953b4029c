# The Python example ends on a signal without a backout. TestAMQPExample_StopLeavesNoBackout checks the Go one.
start_trial
page_add_queue
contents() { python3 "$clients/browse.py" ${url[QM2]} CARTS; }
is_waiting() { prints 'HSTATE\(ACTIVE\)' eval "echo 'DISPLAY QSTATUS(CARTS) TYPE(HANDLE) ALL' | situationd mqsc QM2"; }

for signal in TERM INT; do
	# An idle reader ends.
	python3 examples/amqp/client.py get ${url[QM2]} CARTS &
	eventually is_waiting
	kill -$signal $!
	wait $!

	# A message is on its way. The reader's receive times out while the reader is frozen, before it sees that message.
	python3 examples/amqp/client.py get ${url[QM2]} CARTS &
	eventually is_waiting
	kill -STOP $!
	echo "late-$signal" | put QM2 CARTS
	eventually prints 'UNCOM\(1\)' queue_status QM2 CARTS
	sleep 1
	kill -$signal $!
	kill -CONT $!
	wait -f $!
	grep -qx "got: late-$signal" out
	is_empty QM2 CARTS
done

# The reader finishes its job, and takes no other from the backlog.
printf '%s\n' first second third fourth | put QM2 CARTS
PYTHONPATH=$clients python3 - ${url[QM2]} CARTS <<END &
import os, signal, sys
import client

def work(message):
    if message.body == "second":
        os.kill(os.getpid(), signal.SIGTERM)
    print("done:", message.body, flush=True)

client.work = work
client.main(["get", *sys.argv[1:]])
END
wait $!
grep -qx 'done: second' out
[ "$(contents)" = 'third:0 fourth:0' ]
