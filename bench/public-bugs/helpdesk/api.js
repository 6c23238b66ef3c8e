const { randomBytes, scrypt, timingSafeEqual } = require('node:crypto');
const { promisify } = require('node:util');
const MongoStore = require('connect-mongo');
const express = require('express');
const session = require('express-session');
const { Agent, Ticket, Counter, connect, mailReply, isFixed } = require('./models');

const connected = connect();
const app = express();
app.use(express.json());
app.use(
  session({
    secret: process.env.SESSION_SECRET ?? 'development-only',
    resave: false,
    saveUninitialized: false,
    store: MongoStore.create({ clientPromise: connected, touchAfter: 3600 }),
  }),
);

const httpError = (status, message) => Object.assign(new Error(message), { status });
const hash = (password, salt) => promisify(scrypt)(password, salt, 32);
const findTicket = (id) => Ticket.findById(id).orFail(() => httpError(404, 'ticket not found'));
const fields =
  (...names) =>
  (req, _res, next) => {
    const missing = names.find((name) => typeof req.body?.[name] !== 'string' || req.body[name] === '');
    next(missing && httpError(400, `${missing} is required`));
  };

app.post('/signup', fields('email', 'name', 'password'), async (req, res) => {
  const { email, name, password } = req.body;
  if (await Agent.exists({ email })) throw httpError(409, 'email is taken');
  const salt = randomBytes(16).toString('hex');
  const agent = await Agent.create({
    email,
    name,
    passwordHash: `${salt}:${(await hash(password, salt)).toString('hex')}`,
  });
  res.status(201).json({ id: agent.id, email: agent.email, name });
});

app.post('/login', fields('email', 'password'), async (req, res) => {
  const agent = await Agent.findOne({ email: req.body.email }).orFail(() => httpError(401, 'invalid credentials'));
  const [salt, expected] = agent.passwordHash.split(':');
  if (!timingSafeEqual(await hash(req.body.password, salt), Buffer.from(expected, 'hex')))
    throw httpError(401, 'invalid credentials');
  req.session.agentId = agent.id;
  await promisify(req.session.save).call(req.session);
  res.json({ id: agent.id, name: agent.name });
});

app.use((req, _res, next) => next(req.session.agentId ? undefined : httpError(401, 'login required')));

app.get('/me', async (req, res) => {
  const agent = await Agent.findById(req.session.agentId).orFail();
  const openTickets = isFixed ? await Ticket.countDocuments({ assignee: agent.id, status: 'open' }) : agent.openTickets;
  res.json({ id: agent.id, name: agent.name, openTickets });
});

// Ticket numbers are unique; gaps are allowed.
app.post('/tickets', fields('messageId', 'requester', 'subject'), async (req, res) => {
  const { messageId, requester, subject } = req.body;
  if (await Ticket.exists({ messageId })) throw httpError(409, 'the message already has a ticket');
  const counter = await Counter.findByIdAndUpdate('ticket', { $inc: { value: 1 } }, { upsert: true, new: true });
  res.status(201).json(await Ticket.create({ number: counter.value, messageId, requester, subject }));
});

app.get('/tickets/:id', async (req, res) => res.json(await findTicket(req.params.id)));

app.post('/tickets/:id/claim', async (req, res) => {
  const { agentId } = req.session;
  const ticket = await Ticket.findOneAndUpdate(
    { _id: req.params.id, status: 'new' },
    { status: 'open', assignee: agentId },
    { new: true },
  ).orFail(() => httpError(409, 'the ticket cannot be claimed'));
  if (!isFixed) await Agent.updateOne({ _id: agentId }, { $inc: { openTickets: 1 } });
  res.json(ticket);
});

app.post('/tickets/:id/tags', fields('tag'), async (req, res) => {
  const ticket = await findTicket(req.params.id);
  const update = isFixed
    ? { $addToSet: { tags: req.body.tag } }
    : { tags: [...new Set([...ticket.tags, req.body.tag])] };
  res.json(await Ticket.findByIdAndUpdate(ticket.id, update, { new: true }));
});

app.post('/tickets/:id/replies', fields('draftId', 'body'), async (req, res) => {
  const { draftId, body } = req.body;
  const ticket = await findTicket(req.params.id);
  if (ticket.replies.some((reply) => reply.draftId === draftId)) return res.json(ticket);
  if (!isFixed) await mailReply(ticket, { draftId, body });
  await Ticket.updateOne(
    { _id: ticket.id, 'replies.draftId': { $ne: draftId } },
    { $push: { replies: { draftId, body, author: req.session.agentId, delivery: isFixed ? 'pending' : 'sent' } } },
  );
  return res.status(201).json(await findTicket(ticket.id));
});

app.post('/tickets/:id/close', async (req, res) => {
  const ticket = await Ticket.findOneAndUpdate(
    { _id: req.params.id, status: 'open' },
    { status: 'closed' },
    { new: true },
  ).orFail(() => httpError(409, 'the ticket is not open'));
  if (!isFixed) await Agent.updateOne({ _id: ticket.assignee }, { $inc: { openTickets: -1 } });
  res.json(ticket);
});

app.use((error, _req, res, _next) => {
  const status = error.code === 11000 ? 409 : error.name === 'CastError' ? 400 : (error.status ?? 500);
  if (status >= 500) console.error(error);
  res.status(status).json({ error: status >= 500 ? 'internal error' : error.message });
});

connected.then(() => app.listen(8000));
