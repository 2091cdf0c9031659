# A job for requests.py, which stands above it in a command: the checksum of an index.
import hashlib

SAMPLE_SIZE, MOST_PER_PAGE, PAGE_BYTES = 16, 500, 1 << 20
DECODER = json.JSONDecoder(strict=False, parse_int=str, parse_float=str)
SEPARATORS = re.compile(r'[\s,:]*')


def parts(text):
    """The keys and values of a JSON object or the items of an array, each exactly as it is written."""
    at = SEPARATORS.match(text, text.index(text.lstrip()[0]) + 1).end()
    while text[at] not in ']}':
        end = DECODER.raw_decode(text, at)[1]
        yield text[at:end]
        at = SEPARATORS.match(text, end).end()


def members(text):
    found = parts(text)
    return {json.loads(key): next(found) for key in found}


def job(order):
    """The checksum of IndexDigest.cs. Of an error only the type leaves this machine, because its reason may quote a document."""
    index, node = order['index'], Node(order['node'], order['seconds'])
    log_in(None)

    def ask(method, path, body=None):
        answer = node.ask(method, path, body and json.dumps(body).encode())
        if 'failure' in answer:
            raise Failed(answer)
        if answer['status'] >= 400:
            kind = re.search(rb'"type"\s*:\s*"([a-z_]+)"', answer['body'])
            reason = f'from {method} {path}; the log of the node has the reason'
            raise Failed(result(dict(error=dict(type=kind[1].decode() if kind else 'error', reason=reason)), answer['status']))
        return members(answer['body'].decode())

    def whole(page):
        shards = json.loads(page.get('_shards', '{}'))
        failed = shards.get('failed', 0)
        # A search counts shards, and each must answer. A refresh counts copies, of which some may have no node.
        if 'skipped' in shards:
            failed = max(failed, shards['total'] - shards['successful'])
        if failed or 'true' in (page.get('timed_out'), page.get('terminated_early')):
            reason = f"{failed} of {shards['total']} shards failed" if failed else 'the search was ended early'
            raise Failed(result(dict(error=dict(type='partial_answer', reason=reason)), 500))
        return page

    whole(ask('POST', f'/{index}/_refresh'))
    count = int(whole(ask('GET', f'/{index}/_count'))['count'])
    if count > order['most']:
        return result(dict(count=count, sha256=''))
    # A page is sized in bytes, because the bastion has little memory.
    sample = ask('POST', f'/{index}/_search', dict(size=SAMPLE_SIZE, sort=['_doc']))['hits']
    size = max(1, min(MOST_PER_PAGE, PAGE_BYTES * SAMPLE_SIZE // len(sample)))
    documents, page = [], ask('POST', f'/{index}/_search?scroll=1m', dict(size=size, sort=['_doc']))
    try:
        while hits := [members(hit) for hit in parts(members(whole(page)['hits'])['hits'])]:
            documents += [(json.loads(hit['_id']), hashlib.sha256(hit.get('_source', '').encode()).digest()) for hit in hits]
            page = ask('POST', '/_search/scroll', dict(scroll='1m', scroll_id=json.loads(page['_scroll_id'])))
    finally:
        if '_scroll_id' in page:
            node.ask('DELETE', '/_search/scroll', ('{"scroll_id":[%s]}' % page['_scroll_id']).encode())
    total = hashlib.sha256()
    # .NET orders text by its UTF-16 code units.
    for name, source in sorted(documents, key=lambda document: document[0].encode('utf-16-be')):
        total.update(len(name.encode()).to_bytes(4, 'little') + name.encode() + source)
    return result(dict(count=len(documents), sha256=total.hexdigest()))
