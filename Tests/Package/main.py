"""Runs the commands of docs/getting-started/install.md on four clean machines, moves a Redis with Sentinel in under load, and upgrades and removes the
package. scripts/test-package starts it, in a network namespace of its own, with the folder of a Debian system.
"""
import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), '..', 'Clients'))
import redis
from machines import OPERATOR, Machine, make_bridge, shell

import next_release
import processes
from processes import until

with open('docs/getting-started/install.md') as page: PAGE = page.read()


def documented(start):
    """The command of the page that begins so."""
    return re.search(rf'^    ({re.escape(start)}.*)$', PAGE, re.MULTILINE)[1].replace('redis-sentinel1', OPERATOR)


def step(text): print(f'test-package: {text}', flush=True)


class Application(threading.Thread):
    """Pushes numbers to a list at the master that its Sentinels name."""

    def __init__(self):
        super().__init__(daemon=True)
        self.lock, self.client, self.acknowledged, self.is_over = threading.Lock(), None, [], threading.Event()

    def connect(self, hosts, password=None):
        self.client = redis.Sentinel([(host, 26379) for host in hosts]).master_for('mymaster', password=password, socket_timeout=3, retry=None)

    def run(self):
        number = 0
        while not self.is_over.wait(0.001):
            number += 1
            with self.lock, contextlib.suppress(redis.RedisError):
                self.client.rpush('numbers', number)
                self.acknowledged.append(number)

    def await_writes(self):
        goal = len(self.acknowledged) + 500
        until(lambda: len(self.acknowledged) >= goal, 60, 'the application writes')


def start_redis():
    folder = processes.folder('torc-package.')
    with open(os.path.join(folder, 'sentinel.conf'), 'w') as file: file.write(f'sentinel monitor mymaster {OPERATOR} 6379 1\n')
    for port, words in (6379, ['--save', '', '--repl-diskless-sync-delay', '0']), (26379, ['sentinel.conf', '--sentinel']):
        server = processes.Server(port)
        server.launch(['redis-server', *words, '--bind', OPERATOR, '--protected-mode', 'no'], folder)
        until(lambda port=port: subprocess.run(['redis-cli', '-h', OPERATOR, '-p', str(port), 'PING'], capture_output=True, check=False).returncode == 0,
              20, 'it answers')


def install(machines):
    for machine in machines:
        shutil.copy(machine.path('/root/first.deb'), machine.path('/root/torc_0.4.0-1_amd64.deb'))
        machine(documented('apt install') + ' --yes')
        assert machine('systemctl is-active torc || true').strip() == 'inactive'
    first = machines[0]
    assert first('systemctl start torc; torc set a b; torc get a').split() == ['OK', 'b']
    exposure = float(re.search(r'level for torc.service: ([\d.]+)', first('systemd-analyze security torc'))[1])
    assert exposure < 2, exposure
    step(f'installed; systemd rates the exposure of the unit {exposure} of 10')


def check_completions(machine):
    share = machine.path('/usr/share')
    ask = f'. {share}/bash-completion/completions/torc; COMP_WORDS=(torc import x -fo); COMP_CWORD=3; _torc torc -fo x; echo "${{COMPREPLY[@]}}"'
    assert shell(['bash', '-c', ask]).split() == ['-follow']
    for name, line, word in ('torc', 'imp', 'import'), ('torc', 'import x -fo', '-follow'), ('torc-node', '-fsync al', 'always'):
        assert shell(['fish', '-N', '-c', f'source {share}/fish/vendor_completions.d/{name}.fish; complete -C "{name} {line}"']).split()[0] == word
        shell(['zsh', '-n', f'{share}/zsh/vendor-completions/_{name}'])


def found_ring(machines):
    machines[0](documented('torc init'))
    for machine in machines:
        shutil.copytree(machines[0].path(f'/root/torc-ring/{machine.host}'), machine.path(f'/root/{machine.host}'))
        machine(documented('install -g torc').replace('10.0.0.1', machine.host))
    login = documented('export TORC_CLIENT')
    machines[0](f"{login}; {documented('torc status')}")
    assert 'password' in machines[1]('! torc get a 2>&1')
    step('the ring is protected and settled')
    return login


def move_in(machine, login, application, hosts):
    machine(f"{login}; {documented('torc import redis+sentinel://redis-sentinel1/mymaster -dry-run')}")
    command = f"{login}; echo $$; exec {documented('torc import redis+sentinel://redis-sentinel1/mymaster -follow')}"
    process = subprocess.Popen(['nsenter', '-t', machine.init, '-a', 'sh', '-c', command], stdout=subprocess.PIPE, text=True)
    pid = int(process.stdout.readline())
    assert any('the application can switch' in line for line in process.stdout)
    application.await_writes()
    with open(machine.path('/etc/torc/password')) as file: password = file.read().strip()
    with application.lock:
        begin, count = time.monotonic(), len(application.acknowledged)
        machine(f'kill -INT {pid}')
        assert process.wait(60) == 0
        application.connect(hosts, password)
    until(lambda: len(application.acknowledged) > count, 30, 'the application writes to the ring')
    step(f'moved in; the application paused for {time.monotonic() - begin:.2f} s')


def watch(machines, login):
    folder = processes.folder('torc-package.')
    for path in '/usr/share/torc/alerts.yml', '/etc/torc/ca.crt', '/etc/torc/password': shutil.copy(machines[0].path(path), folder)
    with open(os.path.join(folder, 'prometheus.yml'), 'w') as file: file.write(re.search(r'```yaml\n(.*?)```', PAGE, re.DOTALL)[1])
    processes.Server(9090).launch(['prometheus', '--config.file=prometheus.yml', '--storage.tsdb.path=data', f'--web.listen-address={OPERATOR}:9090'], folder)
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def ask(path, field):
        with contextlib.suppress(OSError), opener.open(f'http://{OPERATOR}:9090/api/v1/{path}') as answer: return json.load(answer)['data'][field]
        return []
    until(lambda: len(ask('query?query=torc_ready', 'result')) == 3, 60, 'Prometheus reads all nodes')
    for rule in ask('rules', 'groups')[0]['rules']:
        if rule['type'] == 'alerting': machines[0](f"test -f {rule['annotations']['runbook'].split('#')[0]}")
    report = machines[0](f"{login}; {documented('systemctl start torc-backup')} || true")
    # The three are containers on one host, which the doctor must notice. Their common disk may be slow.
    assert set(re.findall(r'^(?:WARNING|PROBLEM) +(\w+)', report, re.MULTILINE)) - {'disks'} == {'copies', 'memory'}, report
    assert 'several copies on one machine' in report and re.search('ok +backup', report), report
    machines[0](f"{login}; torc restart -rolling -only node1 -exec 'systemctl restart torc'")
    step('Prometheus has the nodes and the alerts, and the doctor finds the backup')


def start_archive(machine, hosts):
    servers = ','.join(f'{host}:8081' for host in hosts)
    machine(f'echo SERVERS={servers} >>/etc/torc/backup.env; systemctl enable --now torc-archive')
    until(lambda: 'follows' in machine('journalctl --no-pager -u torc-archive'), 120, 'the archive has its snapshot')


def check_archive(machine, login, application):
    """Deletes the application's list, and gets it back from the archive."""
    before, folder = application.client.lrange('numbers', 0, -1), '/var/backups/torc/archive'
    moment = time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(time.time() + 2))
    until(lambda: 'key' in machine(f'torc verify {folder} -at {moment} 2>/dev/null || true'), 60, 'the archive has that second')
    application.client.delete('numbers')
    machine('systemctl stop torc-archive')
    assert (report := machine(f'torc verify {folder}')).count(' to ') == 1, report
    machine(f'{login}; torc restore {folder} -at {moment} -merge -no-users -no-settings')
    assert application.client.lrange('numbers', 0, -1) == before
    step("the archive's unit has run through all that without a gap, and a deleted list is back")


def upgrade(machines, login, application):
    for machine in machines:
        before = machine('systemctl show -p MainPID torc')
        machine('systemctl start torc-backup.timer')
        machine(f"apt install --yes ./second.deb; {login}; {documented('torc status')}")
        machine('systemctl is-active torc-backup.timer; systemctl stop torc-backup.timer')
        assert machine('systemctl show -p MainPID torc') != before
        application.await_writes()
    machines[1]('systemctl kill --kill-whom=main --signal=KILL torc')
    application.await_writes()
    machines[0](f"{login}; {documented('torc status')}")
    step('upgraded node by node, and a killed node came back')


def add_machine(first, new, login):
    first(documented('torc init -add'))
    shutil.copytree(first.path(f'/root/torc-ring/{new.host}'), new.path(f'/root/{new.host}'))
    new(documented(f'install -g torc -m 640 {new.host}'))
    new(f"{login}; {documented('torc status -wait settled -nodes 4')}")
    step('a fourth machine has joined')


def pack_next_release(machine):
    """Returns the path of a package whose nodes speak another peer protocol."""
    tree = os.path.join(processes.folder('torc-package.'), 'tree')
    shell(['dpkg-deb', '--raw-extract', machine.path('/root/second.deb'), tree])
    os.renames(f'{tree}/usr/bin/torc-node', f'{tree}/usr/lib/torc/torc-node')
    next_release.write_program(f'{tree}/usr/bin/torc-node', '/usr/lib/torc/torc-node', '/usr/lib/torc/secret')
    next_release.write_secret(f'{tree}/usr/lib/torc/secret')
    shell(['sed', '-i', 's/^Version: .*/&+next/', f'{tree}/DEBIAN/control'])
    shell(['dpkg-deb', '-Znone', '--build', tree, f'{tree}.deb'])
    return f'{tree}.deb'


def upgrade_at_once(machines, application):
    def pids(): return [machine('systemctl show -p MainPID torc') for machine in machines]
    package, before = pack_next_release(machines[0]), pids()
    for machine in machines:
        shutil.copy(package, machine.path('/root/next.deb'))
        assert documented('torc restart -all') in machine('apt install --yes ./next.deb 2>&1')
    assert pids() == before
    application.await_writes()
    folder, first = processes.folder('torc-package.'), machines[0]
    for machine in machines: os.symlink(f'/proc/{machine.init}', os.path.join(folder, machine.host))
    command = documented('torc restart -all').replace('ssh root@$NODE_HOST', f'nsenter -a -t $(basename $(readlink {folder}/$NODE_HOST))')
    report = shell(first.path('/usr/bin/') + command.replace('torc', f'torc -server {first.host}:8081', 1), env=os.environ | {
        'TORC_CLIENT_PASSWORD_FILE': first.path('/etc/torc/password'), 'TORC_CLIENT_TLS_CA': first.path('/etc/torc/ca.crt')})
    assert all(new != old for new, old in zip(pids(), before)), report
    application.await_writes()
    step(f'upgraded to another peer protocol. {report.splitlines()[-2]}')


def outlast_failures(machine):
    def await_state(unit, state): until(lambda: machine(f'systemctl show --value -p SubState {unit}').strip() == state, 120, f'{unit}: {state}')
    machine('systemctl start --no-block torc-backup')
    await_state('torc-backup', 'auto-restart')
    machine('systemctl stop torc-backup')
    for setting, cure in (('sentinel-addr = "late.invalid:26379"', 'echo 127.0.0.1 late.invalid >>/etc/hosts'),
                          ('password-file = "/etc/torc/late"', 'echo plums >/etc/torc/late')):
        machine(f"echo '{setting}' >>/etc/torc/torc.toml; systemctl restart --no-block torc")
        await_state('torc', 'auto-restart')
        machine(cure)
        await_state('torc', 'running')
    step('the units retry after a missing ring, name and file')


def remove(machine):
    machine(f"{documented('systemctl enable --now torc-backup')}; systemctl start torc-backup; ls /var/backups/torc/torc-*.backup")
    machine('apt remove --yes torc; test -d /var/lib/torc/data/node3; test -f /etc/torc/ring.secret; ! systemctl is-active torc')
    machine('apt purge --yes torc; test ! -e /var/lib/torc; test ! -e /etc/torc; ls /var/backups/torc/torc-*.backup')
    step('removal keeps the data, and a purge keeps the backups')


def share_a_machine(machine):
    machine('apt install --yes ./first.deb; torc init -out two 10.0.0.3:7001 10.0.0.3:7002; install -g torc -m 640 two/10.0.0.3/* /etc/torc/')
    machine('systemctl enable --now torc@node1 torc@node2')
    assert 'several copies on one machine' in machine('torc -server 10.0.0.3:7002 -password-file two/password status -wait settled -nodes 2')
    before = machine('systemctl show -p MainPID torc@node2')
    machine('apt install --yes ./second.deb; systemctl is-active torc@node2')
    assert machine('systemctl show -p MainPID torc@node2') != before
    machine('apt remove --yes torc; ! systemctl is-active torc@node1 torc@node2')
    step('two nodes share a machine')


def main(base):
    signal.signal(signal.SIGTERM, processes.end_by_signal)
    make_bridge()
    start_redis()
    application = Application()
    application.connect([OPERATOR])
    application.start()
    with contextlib.ExitStack() as stack:
        *machines, fourth = [stack.enter_context(contextlib.closing(Machine(base, number))) for number in (1, 2, 3, 4)]
        try:
            install([*machines, fourth])
            outlast_failures(fourth)
            check_completions(machines[0])
            login = found_ring(machines)
            move_in(machines[0], login, application, [machine.host for machine in machines])
            watch(machines, login)
            start_archive(machines[0], [machine.host for machine in machines])
            upgrade(machines, login, application)
            add_machine(machines[0], fourth, login)
            upgrade_at_once([*machines, fourth], application)
            application.is_over.set()
            application.join()
            lost = set(application.acknowledged) - set(map(int, application.client.lrange('numbers', 0, -1)))
            assert not lost, f'{len(lost)} writes are lost'
            step(f'none of {len(application.acknowledged):,} acknowledged writes is lost')
            check_archive(machines[0], login, application)
            remove(machines[2])
            share_a_machine(machines[2])
        except Exception:
            for machine in *machines, fourth: print(machine('journalctl --no-pager -n 15 -t torc-node -t torc'), file=sys.stderr)
            raise


if __name__ == '__main__':
    main(sys.argv[1])
