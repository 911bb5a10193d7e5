// The page of a run as a file of its own (gyre explain --html): what went wrong, from data in the file itself.
import {el, replace, seedText, visible} from "./dom.js";
import {StoryView} from "./story.js";

const answer = JSON.parse(document.getElementById("run").textContent);
const name = `${answer.workload}, seed ${seedText(answer.seed, answer.varied)}`;
document.title = `${name} - gyre`;
const story = el("div", {});
replace(document.getElementById("app"),
  el("header", {class: "top"}, el("b", {}, visible(answer.program)), name,
    el("span", {class: "verdict invalid"}, answer.stories[0].kind)),
  story,
  el("footer", {id: "whole"}, el("p", {}, "To reproduce:"), answer.commands.map((command) => el("p", {class: "copy"}, el("code", {}, visible(command))))));
new StoryView(story, answer, null);
