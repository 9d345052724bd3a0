# Makes the reference's front page from the first comment of quorate.h, with a heading for each rule.
/^ \* Rules for all functions/,/^ \*\//{
  s|^ \* (Rules for all functions)|*/ /** @mainpage \1\
 * Browse the functions by <a href="files.html">header</a>, or the <a href="annotated.html">structs</a>.|
  s|^ \* ([A-Z][a-z]+)\. +| * @par \1\
 * |
  s|^ \* +| * |
}
