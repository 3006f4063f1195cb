"""Writes every frame that passes a port of the test hosts' bridge to the standard output."""

import os
import socket

ALL_PROTOCOLS = 3
SO_RCVBUFFORCE = 33

frames = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ALL_PROTOCOLS))
frames.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 256 << 20)
while True:
    frame, (interface, *_) = frames.recvfrom(1 << 17)
    if interface.startswith("port"):
        os.write(1, frame)
