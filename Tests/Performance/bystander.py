"""Another client of database 1, in a process of its own: what it waits while something large goes on."""
import multiprocessing
import signal
import time

from wire import Link


class Bystander:
    """Sends one INCR a millisecond, each after the reply to the last."""

    def __init__(self, address):
        self.pipe, other = multiprocessing.Pipe()
        self.process = multiprocessing.get_context('fork').Process(target=self._ask, args=(address, other), daemon=True)
        self.process.start()
        other.close()
        self.pipe.recv()

    def _ask(self, address, pipe):
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP): signal.signal(number, signal.SIG_DFL)
        self.pipe.close()
        link, waits, errors = Link(address), [], 0
        link.ask(b'SELECT', b'1')
        pipe.send('ready')
        while not (pipe.poll(0.001) and waits):
            began = time.monotonic()
            errors += not link.ask(b'INCR', b'bystander').startswith(b':')
            waits.append(1000 * (time.monotonic() - began))
        pipe.send((sorted(waits), errors))

    def stop(self):
        """Its waits in milliseconds, ascending, and how many ended with an error."""
        self.pipe.send('stop')
        try: return self.pipe.recv()
        finally: self.process.join()
