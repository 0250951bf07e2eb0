"""A file in which the processes of an application note what became of each job."""
from typing import NamedTuple


class Event(NamedTuple):
    number: int
    time: float  # by time.monotonic, which all processes of a machine share
    seconds_taken: float


class Record:
    def __init__(self, path):
        path.touch()
        self.path, self.offset, self.known = path, 0, []

    def events(self):
        """Reads only the whole lines that are new."""
        with open(self.path, 'rb') as file:
            file.seek(self.offset)
            lines = file.read().split(b'\n')[:-1]
        self.offset += sum(len(line) + 1 for line in lines)
        self.known += [Event(int(number), float(time), float(taken)) for number, time, taken in map(bytes.split, lines)]
        return self.known

    def newest(self): return max((event.number for event in self.events()), default=-1)
