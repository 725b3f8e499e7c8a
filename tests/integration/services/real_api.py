"""A FastAPI server as a service. Run it with the Python of HANSA_FASTAPI, which has fastapi, uvicorn and websockets."""
import os
import time
import unittest
from pathlib import Path

from websockets.sync.client import connect

from service_sites import Load, ServiceSites

FASTAPI = os.environ["HANSA_FASTAPI"]
SERVER = f"#!{FASTAPI}/bin/python" + """
import os, time, uvicorn
from fastapi import FastAPI, Request, Response, WebSocket
from fastapi.middleware.trustedhost import TrustedHostMiddleware
app = FastAPI()
app.add_middleware(TrustedHostMiddleware, allowed_hosts=["localhost"])
errors = []
@app.get("/health")
def health():
    return "well"
@app.get("/break")
def break_card():
    errors.append(RuntimeError("CUDA error: an illegal memory access was encountered"))
@app.get("/slow")
def predict():
    if errors:
        raise errors[0]
    time.sleep(0.5)
@app.get("/items/")
def items(request: Request, response: Response):
    response.headers["Link"] = f'<{request.url.include_query_params(page=2)}>; rel="next"'
@app.post("/upload")
async def upload(request: Request):
    return sum([len(piece) async for piece in request.stream()])
@app.websocket("/talk")
async def talk(socket: WebSocket):
    await socket.accept(subprotocol="chat.v2")
    await socket.send_json(socket.scope["subprotocols"])
    await socket.close()
uvicorn.run(app, port=int(os.environ["HANSA_PORT_API"]))
"""


class RealApi(ServiceSites):
    @classmethod
    def configure(cls):
        super().configure()
        cls.script = Path(cls.sites.folder, "api.py")
        cls.script.write_text(SERVER, encoding="utf-8")
        for site in (cls.sites.taihu, cls.sites.kunshan):
            site.drop_keys("guest_folders")
            site.set("backend", f"guest_folders = ['{FASTAPI}']")

    def test_uploads_links_redirects_and_websockets_pass(self):
        shop = self.serving(self.paying("Silk"), "api")
        path = shop.address.path
        self.assertEqual(shop.ask("/upload", b"x" * (200 << 20)).value, 200 << 20)
        self.assertEqual(shop.ask("/items/").getheader("Link"), f'<{path}/items/?page=2>; rel="next"')
        self.assertEqual(shop.begin("/items").getresponse().getheader("Location"), f"{path}/items/")
        offered = ["chat.v2", f"openai-insecure-api-key.{shop.key}"]
        with connect(f"ws://{shop.address.netloc}{path}/talk", subprotocols=offered, proxy=None) as talk:
            self.assertEqual((talk.subprotocol, talk.recv()), ("chat.v2", '["chat.v2"]'))

    def test_with_one_of_two_replicas_broken_fewer_than_5_in_100_requests_fail_in_the_second_minute(self):
        shop = self.serving(self.paying("Tea"), "api", "--replicas", "2")
        shop.ask("/break")
        for minute in ("first", "second"):
            with Load(shop.ask_slowly, threads=4) as load:
                time.sleep(60)
            print(f"{minute} minute: {len(load.failures)} of {len(load.failures) + len(load.answers)} requests failed")
        self.assertLess(19 * len(load.failures), len(load.answers))


if __name__ == "__main__":
    unittest.main(verbosity=2)
