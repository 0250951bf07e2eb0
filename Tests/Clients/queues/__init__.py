"""Job queues run their own workers while servers fail: docs/using/queues.md.

`trial` is the whole of a run. Each `with_…` module is an application of one library, and runs in processes of its own (`__main__`):
its `producer()` gives a function that queues the job of a number, and its `work()` is a worker.

A store runs on the machines of a `network`, and applications reach it by one of the `routes`. `measure` runs the comparison with Redis,
`summary` reduces each run to its figures, and `report` makes the tables.
"""
