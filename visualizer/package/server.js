// A framework that renders on the server imports this file. The element exists only in the browser.
export {};
