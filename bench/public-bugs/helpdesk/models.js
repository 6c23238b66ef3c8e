const mongoose = require('mongoose');

const { Schema } = mongoose;
const isFixed = process.env.V === 'new';
const required = { type: String, required: true };

const Agent = mongoose.model(
  'Agent',
  new Schema(
    {
      email: { ...required, lowercase: true, ...(isFixed ? { unique: true } : { index: true }) },
      name: required,
      passwordHash: required,
      ...(isFixed ? {} : { openTickets: { type: Number, default: 0 } }),
    },
    { timestamps: true },
  ),
);
const reply = new Schema({
  draftId: required,
  author: { type: Schema.Types.ObjectId, ref: 'Agent' },
  body: required,
  delivery: { type: String, enum: ['pending', 'sent'] },
});
const Ticket = mongoose.model(
  'Ticket',
  new Schema(
    {
      number: { type: Number, unique: true },
      messageId: { ...required, unique: true },
      requester: required,
      subject: required,
      status: { type: String, enum: ['new', 'open', 'closed'], default: 'new' },
      assignee: { type: Schema.Types.ObjectId, ref: 'Agent', index: true },
      tags: [String],
      replies: [reply],
    },
    { timestamps: true },
  ).index({ 'replies.delivery': 1 }),
);
const Counter = mongoose.model('Counter', new Schema({ _id: String, value: Number }));

async function connect() {
  await mongoose.connect('mongodb://db/helpdesk', {
    serverSelectionTimeoutMS: 5000,
    writeConcern: { w: 1, journal: true },
  });
  await Promise.all([Agent.init(), Ticket.init()]);
  return mongoose.connection.getClient();
}

async function mailReply(ticket, { draftId, body }) {
  const response = await fetch('http://mail:8000/v1/messages', {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...(isFixed && { 'idempotency-key': `${ticket.id}/${draftId}` }) },
    body: JSON.stringify({ to: ticket.requester, subject: `Re: [#${ticket.number}] ${ticket.subject}`, text: body }),
    signal: AbortSignal.timeout(5000),
  });
  if (!response.ok) throw new Error(`mail provider responded ${response.status}`);
  return response.json();
}

module.exports = { Agent, Ticket, Counter, connect, mailReply, isFixed };
