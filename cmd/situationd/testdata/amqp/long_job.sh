# proton sends no heartbeat during a job. Without the example's thread, the job must fit into the idle timeout.
start_trial
page_add_queue
sed -i 's/name: QM2,/& amqp_idle_timeout: 4s,/' "$etc/cluster.yaml"
page_restart_member

# These readers send heartbeats: the first two wait for a message, and the third is at work.
amqp-client get ${url[QM2]} BACKOUT &
python3 examples/amqp/client.py get ${url[QM2]} BACKOUT &
java Blocked ${url[QM2]} ORDERS &
echo order | put QM2 ORDERS
printed 'holds: order'

echo 'too-long 12' | put QM2 CARTS
refused 'client.py: ' timeout 2m env NO_HEARTBEATS=1 python3 "$clients/job.py" ${url[QM2]} CARTS
grep -x 'done: too-long' refusal
[ "$(depth QM2 CARTS)" = 1 ]
has_readers QM2 BACKOUT 2
has_readers QM2 ORDERS 1

# With the page's setting, that job succeeds, and so does one that is longer than the default timeout.
sed -i "s/amqp_idle_timeout: 4s/$(page_idle_timeout)/" "$etc/cluster.yaml"
page_restart_member
echo 'over-a-minute 65' | put QM2 CARTS
NO_HEARTBEATS=1 python3 "$clients/job.py" ${url[QM2]} CARTS &
printed 'began: too-long, backouts: 1'
printed 'done: over-a-minute'
eventually is_empty QM2 CARTS
has_readers QM2 CARTS 1
