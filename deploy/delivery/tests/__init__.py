"""Tests of the delivery's commands. Each command runs as a process, against stand-ins on loopback."""
