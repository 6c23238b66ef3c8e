const { setTimeout: delay } = require('node:timers/promises');
const { Ticket, connect, mailReply } = require('./models');

async function deliver() {
  for (const ticket of await Ticket.find({ 'replies.delivery': 'pending' }).limit(20)) {
    for (const reply of ticket.replies.filter(({ delivery }) => delivery === 'pending')) {
      await mailReply(ticket, reply);
      await Ticket.updateOne({ _id: ticket.id, 'replies._id': reply.id }, { 'replies.$.delivery': 'sent' });
    }
  }
}

connect().then(async () => {
  for (; ; await delay(500)) await deliver().catch((error) => console.error('delivery failed:', error.message));
});
