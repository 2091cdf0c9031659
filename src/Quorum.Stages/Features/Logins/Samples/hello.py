import base64, os, ssl, urllib.request as web
tls = ssl.create_default_context(cadata=os.getenv("ELASTICSEARCH_CA"))
client = web.build_opener(web.HTTPSHandler(context=tls), web.ProxyHandler({}))
key = os.getenv("ELASTICSEARCH_API_KEY")
login = base64.b64encode(os.getenv("ELASTICSEARCH_LOGIN", "").encode()).decode()
headers = {"Authorization": f"ApiKey {key}" if key else f"Basic {login}", "Content-Type": "application/json"}
def post(path, body):
    return client.open(web.Request(os.environ["ELASTICSEARCH_URL"] + path, body.encode(), headers)).read().decode()
post("/shop-hello/_doc/python?refresh", '{"text": "hello from Python"}')
print(post("/shop-hello/_search", '{"query": {"match": {"text": "python"}}}'))
