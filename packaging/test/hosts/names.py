#!/usr/bin/env python3
"""Stands in for two name servers: names.py DEAD ALIVE ANSWER. The second gives every name that one address."""

import socket
import sys

dead_address, address, answer = sys.argv[1:]
dead, server = (socket.socket(socket.AF_INET, socket.SOCK_DGRAM) for _ in range(2))
dead.bind((dead_address, 53))
server.bind((address, 53))
while True:
    query, sender = server.recvfrom(1500)
    question = query[12 : query.index(0, 12) + 5]
    wants_ipv4 = question[-3] == 1
    record = b"\xc0\x0c\0\1\0\1\0\0\0\5\0\4" + socket.inet_aton(answer) if wants_ipv4 else b""
    header = query[:2] + bytes([0x85, 0x80, 0, 1, 0, wants_ipv4, 0, 0, 0, 0])
    server.sendto(header + question + record, sender)
