// Talks to app.py over a WebSocket, and prints the subprotocol, the replies and the close code.

import { chromium } from "playwright-core";

const [executablePath, host] = process.argv.slice(2);
const browser = await chromium.launch({
  executablePath,
  args: [
    "--disable-gpu",
    "--disable-quic",
    "--no-proxy-server",
    "--host-resolver-rules=MAP *.localhost 127.0.0.1, MAP * ~NOTFOUND",
  ],
});

function talk(url) {
  return new Promise((resolve) => {
    const socket = new WebSocket(url, "shout");
    const replies = [];
    socket.onopen = () => socket.send("grüße");
    socket.onmessage = ({ data }) => {
      if (replies.push(data.length > 9 ? data.length : data) === 1) {
        socket.send("x".repeat(1_000_000));
      } else {
        socket.close(1000);
      }
    };
    socket.onclose = ({ code }) => resolve([socket.protocol, ...replies, code].join(" "));
  });
}

try {
  const page = await browser.newPage();
  await page.goto(`http://${host}/`);
  console.log(await page.evaluate(talk, `ws://${host}/`));
} finally {
  await browser.close();
}
