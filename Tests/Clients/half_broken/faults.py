"""What can be wrong with one machine. Each fault is a context manager that takes the machines and the server on one of them."""
import contextlib
import os
import signal
import threading


@contextlib.contextmanager
def stopping(server, stopped, running):
    """Stops and continues the process in turns of so many seconds."""
    is_over = threading.Event()

    def cycle():
        while not is_over.is_set():
            os.kill(server.pid, signal.SIGSTOP)
            is_over.wait(stopped)
            os.kill(server.pid, signal.SIGCONT)
            is_over.wait(running)

    thread = threading.Thread(target=cycle)
    thread.start()
    try: yield
    finally:
        is_over.set()
        thread.join()


@contextlib.contextmanager
def dead(_, server):
    server.end()
    yield


HALF_BROKEN = {
    'stuck-disk': lambda machines, server: machines.disk(server.machine).hanging(),
    'full-disk': lambda machines, server: machines.disk(server.machine).filled(mebibytes_left=100),
    'delay': lambda machines, server: machines.damaging(server.machine, delay=0.3),
    'loss': lambda machines, server: machines.damaging(server.machine, loss=0.2),
    'large-packets': lambda machines, server: machines.damaging(server.machine, bytes_max=1400),
    'throttled': lambda _, server: stopping(server, 0.35, 0.15),
    'flapping': lambda _, server: stopping(server, 2, 2),
}
