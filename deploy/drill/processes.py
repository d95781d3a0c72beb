"""The processes, ports and folder of one drill. All of them are on loopback."""

import http.client
import os
import signal
import socket
import subprocess
from contextlib import ExitStack
from pathlib import Path

from release import Failure, expect

HOST = "127.0.0.1"


class Server:
    """A program that can be ended and started again. Of our environment it gets only the PATH."""

    def __init__(self, log: Path, command: list[str], variables: dict[str, str], user: str | None) -> None:
        self.log = log
        self.command = command
        self.variables = {"PATH": os.environ["PATH"]} | variables
        self.user = user
        self.start()

    def start(self) -> None:
        with self.log.open("a") as log:
            self.process = subprocess.Popen(
                self.command,
                cwd=self.log.parent,
                env=self.variables,
                user=self.user,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def end(self, number: signal.Signals = signal.SIGKILL) -> None:
        self.process.send_signal(number)
        self.process.wait()


class Machine(ExitStack):
    """Ends its servers and frees its ports when the block is left."""

    def __init__(self, folder: Path) -> None:
        super().__init__()
        self.folder = folder
        folder.mkdir()
        folder.chmod(0o711)

    def port(self) -> int:
        """A free port. It stays bound, so that no other program is given it while its server is down."""
        reservation = self.enter_context(socket.socket())
        reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reservation.bind((HOST, 0))
        return int(reservation.getsockname()[1])

    def address(self) -> str:
        return f"{HOST}:{self.port()}"

    def start(
        self,
        name: str,
        command: list[str],
        variables: dict[str, str] | None = None,
        user: str | None = None,
        last_signal: signal.Signals = signal.SIGKILL,
    ) -> Server:
        server = Server(self.folder / f"{name}.log", command, variables or {}, user)
        self.callback(server.end, last_signal)
        return server


def request(
    address: str, method: str, path: str, body: bytes | None = None, headers: dict[str, str] | None = None
) -> bytes:
    """One attempt, which must succeed."""
    connection = http.client.HTTPConnection(address, timeout=30)
    try:
        connection.request(method, path, body, headers or {})
        response = connection.getresponse()
        reply = response.read()
    except (OSError, http.client.HTTPException) as error:
        raise Failure(f"{method} {address}{path}: {error!r}") from error
    finally:
        connection.close()
    expect(response.status < 300, f"{method} {address}{path}: {response.status} {reply[:500]!r}")
    return reply
