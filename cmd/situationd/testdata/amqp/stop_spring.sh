# Spring rolls back the messages that arrive while it stops. They have only failed, so they must move.
start_trial
page_protect
page_add_queue
amqp-client get ${url[QM3]} CARTS &
eventually has_readers QM3 CARTS 1

# traffic NAME PID prints carts until the process has ended.
traffic() {
	local n=0
	until has_ended "$2"; do
		echo "$1-$((n += 1))"
		sleep 0.02
	done
}

for round in {1..10}; do
	java -jar "$clients/spring/target/checkout.jar" --mq.url=${url[QM2]} \
		--spring.jms.listener.min-concurrency=3 --spring.jms.listener.max-concurrency=10 >"host/run/spring-$round.log" 2>&1 &
	spring=$!
	eventually grep -q 'Started Checkout' "host/run/spring-$round.log"
	situationd protect CARTS --move --max-wait 6s --yes >protect.out
	traffic "cart-$round" $spring | amqp-client put ${url[QM2]} CARTS >>sent &
	producer=$!
	eventually grep -q "^got: order of cart-$round-[2-9][0-9]" out
	kill $spring
	wait $producer
	eventually is_empty QM2 CARTS
	situationd unprotect CARTS --yes >protect.out # or each round would wait longer for the restore
done

# Each cart was either ordered on QM2, or read on QM3.
arrived() { sed -En 's/^got: (order of )?cart-/cart-/p' out | sort; }
all_arrived() { [ "$(arrived | wc -l)" -ge "$(wc -l <sent)" ]; }
is_empty QM2 BACKOUT
eventually all_arrived
sed 's/^sent: //' sent | sort | diff - <(arrived)
runs=$(situationd actions --qmgr QM2 | grep -c 'backed out by a reader' || true)
echo "result: each of $(wc -l <sent) carts arrived once, and $runs moves in ten stops met backed-out ones"
