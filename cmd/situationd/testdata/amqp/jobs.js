// jobs.js URL MEMBER QUEUE: the rhea reader of jobs.sh. It reconnects by itself, even while a job is blocked.
// It begins each job at once. It closes its receiver when it begins a job named last-*, and its connection after that job.
const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const rhea = require('rhea');

const [url, member, queue] = process.argv.slice(2);
const { hostname, port } = new URL(url);

function report(event, job) {
  fs.writeSync(1, `${event} ${member} ${job} ${Date.now()}\n`);
}

rhea.on('message', async ({ message, delivery, receiver, connection }) => {
  const [job, millis] = message.body.split(' ');
  report('began', job);
  const isLast = job.startsWith('last-');
  if (isLast) {
    receiver.close();
  }
  while (fs.existsSync(`block-${member}`) || fs.existsSync(`block-${job}`)) {
    await sleep(100);
  }
  await sleep(Number(millis));
  report('done', job);
  delivery.accept();
  if (isLast) {
    await sleep(100);
    connection.close();
  }
});
rhea.on('disconnected', () => {}); // without a handler, rhea logs each one
rhea.connect({ host: hostname, port }).open_receiver({ source: queue, autoaccept: false });
