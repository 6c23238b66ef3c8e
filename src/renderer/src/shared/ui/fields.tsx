/** Form controls whose `onChange` receives the value instead of the event. */
import {
  Checkbox,
  Switch,
  Textarea,
  TextInput,
  type CheckboxProps,
  type SwitchProps,
  type TextareaProps,
  type TextInputProps,
} from '@mantine/core';

type WithTextChange<Props> = Omit<Props, 'onChange'> & { onChange: (text: string) => void };
type WithCheckedChange<Props> = Omit<Props, 'onChange'> & { onChange: (checked: boolean) => void };

/** `inside` is a label shown inside the input: it becomes both the placeholder and the accessible name. */
type TextBoxProps = WithTextChange<TextInputProps> & { inside?: string; mono?: boolean };

export function TextBox({ onChange, inside, mono = false, ...props }: TextBoxProps) {
  return (
    <TextInput
      spellCheck={false}
      {...(inside !== undefined && { 'aria-label': inside, placeholder: inside })}
      {...(mono && { styles: { input: { fontFamily: 'var(--font-mono)' } } })}
      {...props}
      onChange={(event) => onChange(event.currentTarget.value)}
    />
  );
}

export const TextArea = ({ onChange, ...props }: WithTextChange<TextareaProps>) => (
  <Textarea autosize {...props} onChange={(event) => onChange(event.currentTarget.value)} />
);

export const CheckboxField = ({ onChange, ...props }: WithCheckedChange<CheckboxProps>) => (
  <Checkbox {...props} onChange={(event) => onChange(event.currentTarget.checked)} />
);

export const Toggle = ({ onChange, ...props }: WithCheckedChange<SwitchProps>) => (
  <Switch {...props} onChange={(event) => onChange(event.currentTarget.checked)} />
);
