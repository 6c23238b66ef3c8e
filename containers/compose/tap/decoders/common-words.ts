/**
 * Recognizes ordinary words with rare letter pairs, such as `checkout` and `graphql`, so that they are not masked as
 * secrets. Pure.
 */

/**
 * Common words and parts of compound words. Each has three or more letters, so that random text is very unlikely to be
 * made up of them.
 */
const STEMS = `
  adjust admin ahead alpha analytic analyze api app async auth back bank black block board book bookmark box break bulk
  buzz cache call cart chat check click client cloud config cookie count dash data day debug desk down draft drop edit
  end event exchange exclude execute feed field file flag flow fly follow front fuzzy gate geo git graph graphiql graphql
  ground group grpc header health height help high home hook host html http hub inbox index info item job join json key
  keyword kiosk label leader length light line link list live load lock log login look mail map mark market meta metric
  mysql nail name net news node note oauth object off open order out over pack page pass path pay phone pick place play
  point post postgresql project push queue quick quiz quizzes rank ready reject report review rhythm roll room run
  safe schema search service set ship shop sign site size snap socket span sql stack star start startup stat status stock
  store stream strength sub subject subscription symbol sync system tag task team text thumb time top track type update upload user
  value view vote walk watch way web week white width wish word work yaml zip zone`
  .trim()
  .split(/\s+/);

/**
 * Matches one to three words from `STEMS` and an optional suffix, before which a letter may be doubled. The suffix `z` covers health endpoints such as
 * `healthz` and `readyz`.
 */
const COMPOUND = new RegExp(`^(?:${STEMS.join('|')}){1,3}(?:s|z|es|(?:(?<=([a-z]))\\1)?(?:ed|ers?|ing))?$`);

/** Whether `word`, which must be in lower case, is a common word or a compound of common words. */
export const isCommonWord = (word: string): boolean => COMPOUND.test(word);
