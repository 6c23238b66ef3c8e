/** Orrery calls it with the input, and BullMQ with a job that holds the input. */
export default function tiny(input) {
  return (input.data?.number ?? input) ** 2;
}
