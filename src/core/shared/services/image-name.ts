/** `registry/library/nginx:1.27` becomes `nginx`. The path says nothing about the program: in a copy it holds random ids. */
export const imageName = (image: string): string => image.replace(/@.*/, '').replace(/.*\//, '').replace(/:.*/, '');
