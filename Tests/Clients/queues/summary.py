"""Reduces the records of a trial to the figures that docs/using/queues.json keeps."""
import itertools
import statistics


def longest_gap(times, incident):
    """Between two neighbouring times, of the gaps that end during the incident."""
    gaps = (later - earlier for earlier, later in itertools.pairwise(sorted(times)) if incident.began < later <= incident.recovered)
    return round(max(gaps, default=incident.recovered - incident.began), 3)


def blamed(incidents, time):
    """The incident that can have lost a job that was acknowledged at this time: the first after which the store was whole again."""
    return next((incident for incident in incidents if time <= incident.whole), incidents[-1])


def summarize(trial, tallies):
    libraries = {}
    faults = {incident: {'kind': incident.name, 'seconds': round(incident.seconds, 2),
                         'whole_after': round(incident.whole - incident.began, 2),
                         'recovered_after': round(incident.recovered - incident.began, 2),
                         'lost': {}, 'acknowledged_gap': {}, 'done_gap': {}} for incident in trial.incidents}
    for application, tally in zip(trial.applications, tallies):
        name, told, lost = tally.library.name, application.told.events(), set(tally.lost)
        libraries[name] = {'acknowledged': tally.told, 'lost': len(lost), 'twice': len(tally.twice), 'failed_calls': tally.failed,
                           'restarts': tally.restarts,
                           'median_call_ms': round(1000 * statistics.median(event.seconds_taken for event in told), 1)}
        culprits = [blamed(trial.incidents, event.time) for event in told if event.number in lost]
        done = [event.time for event in application.done()]
        for incident, fault in faults.items():
            if incident in culprits: fault['lost'][name] = culprits.count(incident)
            fault['acknowledged_gap'][name] = longest_gap([event.time for event in told], incident)
            fault['done_gap'][name] = longest_gap(done, incident)
    return {'libraries': libraries, 'faults': list(faults.values())}
