# Quorum's script for the bastion: it sends requests to the cluster and prints the answers. Python 3.9 and its standard library.
# The values q_* stand above it in a command. Systems Manager would take two opening braces in a row for a parameter.
import base64, gzip, http.client, json, os, re, shutil, ssl, subprocess, sys, threading, time
from urllib.parse import urlsplit

CONNECT_SECONDS, GRACE_SECONDS, KEPT_SECONDS, NOTHING_SENT, PARTIAL_CHAIN = 5, 1, 1800, 3, 0x80000
TEMP = os.environ.get('TMPDIR', '/tmp')
QUOTES_A_DOCUMENT = re.compile(rb"in document with id|Preview of field's value|document_parsing_exception|DocumentParsingException")
EXPLANATION = re.compile(rb'("(?:reason|details|explanation)"\s*:\s*)"(?![A-Z_]*")(?:[^"\\]|\\.)*"')
VERSION_8 = {'Accept': 'application/vnd.elasticsearch+json; compatible-with=8'}
headers, tls = {'Accept': 'application/json'}, ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)


def refuse(why):
    print(why, file=sys.stderr)
    sys.exit(NOTHING_SENT)


def folder(name):
    if not re.fullmatch('[0-9a-f]{32}', name):
        refuse('the id is not one of Quorum')
    return f'{TEMP}/quorum-ssm-{name}'


def unpack(text):
    return gzip.decompress(base64.b64decode(text))


def log_in(secret):
    """Reads all parameters with one call. A password is in no file, no argument and no environment."""
    names = [name for name in (q_password, q_ca, secret) if name]
    values = {}
    if names:
        query = ','.join(f"Parameters[?Name=='{name}'].Value|[0]" for name in names)
        call = ['aws', 'ssm', 'get-parameters', '--names', *names, '--with-decryption', '--output', 'text', '--query', f'[{query}]']
        read = subprocess.run(call, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) if shutil.which('aws') else None
        if not read or read.returncode:
            refuse('aws ssm get-parameters failed')
        values = dict(zip(names, read.stdout.decode().rstrip('\n').split('\t')))
    for name in names:
        if values.get(name, 'None') == 'None':
            refuse(f'parameter {name} does not exist')
    if q_password:
        headers['Authorization'] = 'Basic ' + base64.b64encode(f'{q_user}:{values[q_password]}'.encode()).decode()
    if q_ca:
        if 'BEGIN CERTIFICATE' not in values[q_ca]:
            refuse(f'parameter {q_ca} holds no certificate')
        tls.load_verify_locations(cadata=values[q_ca].encode('ascii', 'ignore').decode())
        tls.verify_flags |= PARTIAL_CHAIN
    if secret and not re.fullmatch('[A-Za-z0-9]+', values[secret]):
        refuse(f'parameter {secret} holds no password of Quorum')
    return values.get(secret)


class Node:
    """One connection. An answer has a status and a body, or a failure and why."""

    def __init__(self, url, seconds, keeps=True):
        self.url, self.seconds, self.keeps, self.connection = urlsplit(url), seconds, keeps, None

    def ask(self, method, path, body=None, kind='application/json', version8=False):
        failure = 'unreachable'
        try:
            if not (self.connection and self.connection.sock):
                self.connection = (
                    http.client.HTTPSConnection(self.url.netloc, timeout=CONNECT_SECONDS, context=tls) if self.url.scheme == 'https'
                    else http.client.HTTPConnection(self.url.netloc, timeout=CONNECT_SECONDS))
                self.connection.connect()
                self.connection.sock.settimeout(self.seconds)
            failure = 'no_answer'
            sent = {**headers, **VERSION_8} if version8 else headers
            self.connection.request(method, path, body, sent if body is None else {**sent, 'Content-Type': kind})
            response = self.connection.getresponse()
            answer = dict(status=response.status, type=response.getheader('Content-Type', ''), body=response.read())
        except (OSError, ValueError, http.client.HTTPException) as error:
            answer = dict(failure=failure, why=str(error) if isinstance(error, OSError) else type(error).__name__)
        if self.connection and ('failure' in answer or not self.keeps):
            self.connection.close()
        return answer


def start(work, *arguments):
    thread = threading.Thread(target=work, args=arguments, daemon=True)
    thread.start()
    return thread


def ask_all(order, secret):
    """Sends all requests at once. A read that keeps the others waiting is given up as late, and the sender asks for it again."""
    requests, answers, began = order['requests'], {}, time.monotonic()
    first = None

    def ask(number, request):
        body = unpack(request['body']) if request.get('type') else None
        if secret:
            body = body.replace(b'quorum-secret-here', secret.encode(), 1)
        node = Node(request['node'], order['seconds'], keeps=False)
        answer = node.ask(request['method'], request['path'], body, request.get('type'), request.get('version8'))
        if request.get('own') and QUOTES_A_DOCUMENT.search(answer.get('body', b'')):
            answer['body'] = EXPLANATION.sub(rb'\1"left out, because it may quote a document: see the log of the node"', answer['body'])
        answers[number] = answer

    threads = [start(ask, *each) for each in enumerate(requests)]
    missing = dict(failure='no_answer', why=f"no answer within {order['seconds']} s")
    while time.monotonic() - began < order['seconds'] + CONNECT_SECONDS:
        waiting = [number for number, thread in enumerate(threads) if thread.is_alive()]
        if not waiting:
            break
        if first is None and answers:
            first = time.monotonic()
        patience = first and order['patience'] and max(began + order['patience'], first + GRACE_SECONDS)
        if patience and time.monotonic() > patience and all(requests[number]['method'] in ('GET', 'HEAD') for number in waiting):
            missing = dict(failure='late')
            break
        threads[waiting[0]].join(0.1)
    return [dict(answers.get(number, missing)) for number in range(len(requests))]


def result(value, status=200):
    return dict(status=status, type='application/json', body=json.dumps(value, separators=(',', ':')).encode())


class Failed(Exception):
    """Carries the answer that ends a job."""


def confine(order):
    """Whoever may send only the cluster's document reaches its nodes and nothing else."""
    if 'requests' not in order:
        refuse('this document only sends requests')
    for request in order['requests']:
        slot = (urlsplit(request['node']).hostname or '').split('.')[0]
        if not re.fullmatch('es-([a-z0-9-]{1,20}-)?[a-z][0-9]{1,2}', slot) or not request['path'].startswith('/') or request.get('secret'):
            refuse('this document only asks the nodes of its cluster')
        request['node'] = f'https://{slot}.{q_zone}'


def remove_old_folders():
    for entry in os.scandir(TEMP):
        try:
            if entry.name.startswith('quorum-ssm-') and time.time() - entry.stat(follow_symlinks=False).st_mtime > KEPT_SECONDS:
                shutil.rmtree(entry.path)
        except OSError:
            pass  # Another command was faster, or it is not ours.


def run():
    order = json.loads(unpack(q_body))
    if q_zone:
        confine(order)
    remove_old_folders()
    try:
        answers = ask_all(order, log_in(order['requests'][0].get('secret'))) if 'requests' in order else [job(order)]
    except Failed as failed:
        answers = [failed.args[0]]
    bodies = [answer.pop('body', b'') for answer in answers]
    head = json.dumps([dict(answer, length=len(body)) for answer, body in zip(answers, bodies)])
    return base64.b64encode(gzip.compress(b''.join([head.encode(), b'\n', *bodies]))).decode()


def main():
    os.umask(0o077)
    home, most = folder(q_id), int(q_most)
    if q_do == 'run':
        text = run()
        if len(text) > most:
            os.mkdir(home)
            with open(f'{home}/out', 'w') as out:
                out.write(text)
    else:
        with open(f'{home}/out') as out:
            text = out.read()
    print(f'quorum {q_id} 0 {len(text)} 200\n{text[int(q_from):][:most]}', end='', flush=True)
    # Late reads are not waited for.
    os._exit(0)


# The message of an exception may quote a document.
def tell(kind, _, trace):
    while trace.tb_next and trace.tb_next.tb_frame.f_globals is globals():
        trace = trace.tb_next
    print(f'{kind.__name__} in {trace.tb_frame.f_code.co_name}', file=sys.stderr)


sys.excepthook = tell
threading.excepthook = lambda failed: tell(*failed[:3])
