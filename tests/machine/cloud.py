"""Serves the machine that tests/machine/vm boots: instance metadata, the real AWS CLI against moto, and a node with fixed responses.

Two files in $WORK inject faults. `down` lists the AWS services that fail, and `slow` the node's paths that never answer.
"""
import contextlib
import io
import json
import logging
import os
import ssl
import subprocess
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from awscli.clidriver import create_clidriver
from moto.server import ThreadedMotoServer

MOTO, OUTAGE = 'http://127.0.0.1:5000', 'http://127.0.0.1:8000/outage'
NODE = {
    '_cat/master': 'es-a1\n',
    '_cat/health': 'green 0 12 6\n',
    '_ssl': '[{"expiry":"2040-01-01T00:00:00.000Z"}]',
    '_cluster': '{"blocks":{}}',
    '_nodes': '{"queue":0,"rejected":0,"heap_used_percent":42,"used_in_bytes":1,"max_in_bytes":4}',
    '_snapshot': '{"state":"SUCCESS","include_global_state":true,"end_time_in_millis":%d}' % (time.time() * 1000),
}
one_call = threading.Lock()


def is_listed(name: str, file: str) -> bool:
    return any(name.startswith(word) for word in Path(file).read_text().split())


def aws(words: list[str]) -> str:
    """Returns the CLI's exit code in a line of its own, and then its output."""
    out, err = io.StringIO(), io.StringIO()
    with one_call, contextlib.redirect_stdout(out), contextlib.redirect_stderr(err):
        code = create_clidriver().main([*words, '--endpoint-url', OUTAGE if is_listed(words[0], 'down') else MOTO])
    with open('calls.log', 'a') as log:
        print(code, *words, file=log)
    if code == 0 and words[1] == 'attach-volume':
        subprocess.run([Path(__file__).with_name('vm'), os.environ['WORK'], os.environ['TOOLS'], 'plug'], check=True)
    return f'{code}\n{(err if code else out).getvalue()}'


def answer(path: str, body: str) -> tuple[int, str]:
    if is_listed(path, 'slow'):
        time.sleep(3600)
    if path == 'aws':
        return 200, aws(body.split('\0')[:-1])
    if path.startswith('outage'):
        return 503, ''
    if path.startswith(('latest/', 'seed/')):
        instance = Path('instance').read_text().strip()
        return 200, {
            'latest/api/token': 'token',
            'latest/meta-data/instance-id': instance,
            'latest/meta-data/local-ipv4': '10.0.2.15',
            'seed/meta-data': json.dumps({'instance-id': instance}),
            'seed/user-data': Path('user-data').read_text(),
        }.get(path, '')
    return next(((200, text) for start, text in NODE.items() if path.startswith(start)), (404, ''))


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers.get('Content-Length', 0))).decode(errors='replace')
        status, text = answer(self.path[1:], body)
        self.send_response(status)
        self.send_header('Content-Length', str(len(text.encode())))
        self.end_headers()
        self.wfile.write(text.encode())

    do_PUT = do_POST = do_GET

    def log_message(self, *_: object) -> None:
        pass


os.environ.update(
    AWS_EC2_METADATA_DISABLED='true', AWS_ACCESS_KEY_ID='test', AWS_SECRET_ACCESS_KEY='test', AWS_DEFAULT_REGION='us-east-1',
    AWS_CONFIG_FILE=os.devnull, AWS_SHARED_CREDENTIALS_FILE=os.devnull, AWS_RETRY_MODE='standard', no_proxy='*')
logging.getLogger('werkzeug').disabled = True
ThreadedMotoServer('127.0.0.1', 5000, verbose=False).start()
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain('node.crt', 'node.key')
node = ThreadingHTTPServer(('127.0.0.1', 9200), Handler)
node.socket = tls.wrap_socket(node.socket, server_side=True)
threading.Thread(target=node.serve_forever, daemon=True).start()
ThreadingHTTPServer(('127.0.0.1', 8000), Handler).serve_forever()
