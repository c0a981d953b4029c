// jobs.js URL MEMBER QUEUE: the rhea reader of jobs.sh. It reconnects by itself, even while a job is blocked.
const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const rhea = require('rhea');

const [url, member, queue] = process.argv.slice(2);
const { hostname, port } = new URL(url);

function report(event, job) {
  fs.writeSync(1, `${event} ${member} ${job} ${Date.now()}\n`);
}

rhea.on('message', async ({ message, delivery }) => {
  const [job, millis] = message.body.split(' ');
  report('began', job);
  while (fs.existsSync(`block-${member}`)) {
    await sleep(100);
  }
  await sleep(Number(millis));
  report('done', job);
  delivery.accept();
});
rhea.on('disconnected', () => {}); // without a handler, rhea logs each one
rhea.connect({ host: hostname, port }).open_receiver({ source: queue, autoaccept: false });
