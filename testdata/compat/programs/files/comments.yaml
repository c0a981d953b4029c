# A rule file may consist of comments.
