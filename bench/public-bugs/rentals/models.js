const { Sequelize, DataTypes, Transaction } = require('sequelize');

const isFixed = process.env.V === 'new';
const sequelize = new Sequelize('mysql://app:trial@db/app', {
  logging: false,
  isolationLevel: Transaction.ISOLATION_LEVELS.READ_COMMITTED,
  pool: { max: 10, acquire: 10_000 },
  define: { underscored: true },
});
const { STRING, INTEGER, DATEONLY } = DataTypes;
const required = (type, options) => ({ type, allowNull: false, ...options });

const Vehicle = sequelize.define(
  'vehicle',
  { plate: required(STRING, { unique: true }), model: required(STRING), dailyCents: required(INTEGER) },
  { paranoid: true, version: true },
);
const Reservation = sequelize.define('reservation', {
  reference: required(STRING, { unique: true }),
  customer: required(STRING),
  startsOn: required(DATEONLY),
  endsOn: required(DATEONLY),
  dailyCents: required(INTEGER),
  totalCents: required(INTEGER),
  status: required(DataTypes.ENUM('confirmed', 'cancelled'), { defaultValue: 'confirmed' }),
});
const CreditNote = sequelize.define('creditNote', { cents: required(INTEGER) }, { updatedAt: false });
const AuditLog = sequelize.define(
  'auditLog',
  { entity: required(STRING), entityId: required(INTEGER), action: required(STRING), changes: DataTypes.JSON },
  { updatedAt: false },
);
Vehicle.hasMany(Reservation, { foreignKey: { allowNull: false } });
Reservation.hasOne(CreditNote, { foreignKey: { allowNull: false } });

function audit(action, row, transaction) {
  const changes = Object.fromEntries((row.changed() || []).map((field) => [field, row.get(field)]));
  return AuditLog.create({ entity: row.constructor.name, entityId: row.id, action, changes }, { transaction });
}
Vehicle.afterCreate((row, { transaction }) => audit('create', row, transaction));
Vehicle.afterUpdate((row, { transaction }) => audit('update', row, transaction));
Vehicle.afterDestroy((row, { transaction }) => audit('delete', row, transaction));
Reservation.afterCreate((row, { transaction }) => audit('create', row, isFixed ? transaction : undefined));
Reservation.afterUpdate((row, { transaction }) => audit('update', row, transaction));

module.exports = { sequelize, Vehicle, Reservation, CreditNote, AuditLog, isFixed };
