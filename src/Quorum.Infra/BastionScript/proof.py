# A job for requests.py, which stands above it in a command: the clients of a write proof.
import fcntl, glob, itertools


def run_clients(order, home, log):
    """The clients of a write proof. They only note what they were answered; BastionProof.cs judges it."""
    began, latest, stop, lock = os.path.getmtime(f'{home}/began'), {}, threading.Event(), threading.Lock()

    def note(kind, client, node, answer, number=0, body=None):
        if answer.get('status', 0) >= 400:
            body = answer['body'][:2000].decode(errors='replace')
        line = [kind, client, int((time.time() - began) * 1000), node, answer.get('status', 0), number, answer.get('failure')]
        with lock:
            os.write(log, json.dumps([*line, answer.get('why', body)], separators=(',', ':')).encode() + b'\n')

    def nodes_of(client):
        addresses = order['clients'][client]
        return itertools.cycle([(at, Node(order['nodes'][at], order['attemptSeconds'], keeps=at != order['endpoint'])) for at in addresses])

    def write(client, writer):
        nodes, number = nodes_of(client), order['firstNumber']
        at, node = next(nodes)
        while not stop.is_set():
            index, name = order['indices'][number % len(order['indices'])], f'w{writer}-{number}'
            answer = node.ask('PUT', f'/{index}/_create/{name}', json.dumps(dict(writer=writer, n=number)).encode())
            note('write', client, at, answer, number)
            status = answer.get('status')
            if status == 201:
                latest[client] = f'/{index}/_doc/{name}'
            else:
                at, node = next(nodes)
            number += status in (201, 409)
            stop.wait(order['writePause'] if status == 201 else order['retryPause'])

    def read(client):
        nodes, writers = nodes_of(client), itertools.cycle(range(order['writers']))
        at, node = next(nodes)
        while not stop.wait(order['writePause']):
            if path := latest.get(next(writers)):
                answer = node.ask('GET', path)
                # Missing documents are counted at the end, from every copy.
                if answer.get('status') == 404 and b'"error"' not in answer['body']:
                    answer['status'] = 200
                note('read', client, at, answer)
                if answer.get('status') != 200:
                    at, node = next(nodes)

    def watch_health(members):
        nodes = itertools.cycle([(at, Node(order['nodes'][at], order['attemptSeconds'])) for at in members])
        at, node = next(nodes)
        while not stop.is_set():
            for _ in members:
                if (answer := node.ask('GET', '/_cluster/health')).get('status') == 200:
                    break
                at, node = next(nodes)
            note('health', 0, at, answer, body=json.loads(answer['body'])['status'] if answer.get('status') == 200 else None)
            stop.wait(order['healthPause'])

    def watch_node(at):
        node, before = Node(order['nodes'][at], order['attemptSeconds']), None
        while not stop.is_set():
            if (health := node.ask('GET', '/_cluster/health?local=true')).get('status') == 200:
                view = order['wholeView'] if json.loads(health['body'])['status'] == 'red' else order['briefView']
                answer = node.ask('GET', view, version8=True)
                if answer.get('status') == 200:
                    note('view', 0, at, answer, body=None if answer['body'] == before else answer['body'].decode())
                    before = answer['body']
            stop.wait(order['viewPause'])

    members = [at for at in range(len(order['nodes'])) if at != order['endpoint']]
    writers = [start(write, client, client + 1) for client in range(order['writers'])]
    for client in range(order['writers'], len(order['clients'])):
        start(read, client)
    for at in members:
        start(watch_node, at)
    start(watch_health, members)
    try:
        # Whoever collects the log touches the folder. A runner that was killed no longer does.
        while not os.path.exists(f'{home}/stop') and time.time() - os.path.getmtime(home) < order['leaseSeconds']:
            if latest and not os.path.exists(f'{home}/writing'):
                open(f'{home}/writing', 'w').close()
            time.sleep(0.05)
    finally:
        stop.set()
        for writer in writers:
            writer.join()


def start_clients(order, home):
    log_in(None)
    os.mkdir(home)
    log = os.open(f'{home}/log', os.O_WRONLY | os.O_CREAT | os.O_APPEND)
    # The lock is held for as long as the clients live.
    fcntl.flock(log, fcntl.LOCK_EX)
    open(f'{home}/began', 'w').close()
    if os.fork() == 0:
        try:
            os.setsid()
            for stream in range(3):
                os.dup2(os.open(os.devnull, os.O_RDWR), stream)
            run_clients(order, home, log)
        finally:
            os._exit(0)
    os.close(log)
    limit = time.monotonic() + CONNECT_SECONDS
    while not os.path.exists(f'{home}/writing') and time.monotonic() < limit:
        time.sleep(0.01)


def job(order):
    """Starts or stops the clients, which outlive this command, and collects what they have noted."""
    home = folder(f"{order['run']}{order.get('start', 0):024x}")
    if order['do'] == 'start' and not os.path.exists(home):
        start_clients(order, home)
    if order['do'] in ('stop', 'abandon'):
        for path in glob.glob(f"{glob.escape(home[:-24])}{'0' * 16}*/log"):
            open(f'{os.path.dirname(path)}/stop', 'w').close()
            with open(path) as log:
                fcntl.flock(log, fcntl.LOCK_SH)
    if not os.path.exists(f'{home}/began'):
        return result(dict(runs=False, now=0, log=''))
    os.utime(home)
    with open(f'{home}/log', 'rb') as log:
        try:
            fcntl.flock(log, fcntl.LOCK_SH | fcntl.LOCK_NB)
            runs = False
        except BlockingIOError:
            runs = True
        log.seek(order['from'])
        lines = log.read()
    now = max(1, int((time.time() - os.path.getmtime(f'{home}/began')) * 1000))
    return result(dict(runs=runs, now=now, log=lines[:lines.rfind(b'\n') + 1].decode()))
